using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Json;

namespace Hhs.Node.Tests.Creating;

/// <summary>One creating call with one option, and its expected outcome.</summary>
/// <param name="Call">The call and the option, for the report of a failure.</param>
/// <param name="CreateAsync">Makes the call, and returns what the created object has stored. A refusal throws.</param>
/// <param name="Effects">Texts that the stored object must contain, or that the message of the refusal must contain.</param>
/// <param name="IsRefused">True if the call must be refused.</param>
internal sealed record Attempt(string Call, Func<Task<string>> CreateAsync, string[] Effects, bool IsRefused = false)
{
    /// <summary>Returns how the outcome differs from the expected one, or null.</summary>
    public async Task<string?> FindFaultAsync()
    {
        string outcome;
        bool wasRefused = false;
        try
        {
            outcome = await CreateAsync();
        }
        catch (Exception refusal) when (refusal is HhsException or ArgumentException)
        {
            (outcome, wasRefused) = (refusal.Message, true);
        }
        if (wasRefused == IsRefused && Effects.All(effect => outcome.Contains(effect, StringComparison.Ordinal))) return null;
        return $"{Call}: expected {(IsRefused ? "a refusal" : "an object")} with {string.Join(" and ", Effects)}, and got {outcome}";
    }

    /// <summary>Returns an object's first entry, its decrypted create payload, and the release of the TypeScript version that it is shared with.</summary>
    public static async Task<string> StoredAsync(ObjectHandle handle)
    {
        var first = await handle.LogAsync().FirstAsync();
        var create = await handle.AskAsync<Literal.Map>(new ObjectMessages.GetCreatePayload());
        return $"{first.Payload} {create} {await handle.OriginalAsync()}";
    }

    /// <summary>Returns the entry that has added the latest member to a space.</summary>
    public static async Task<string> LastMemberAsync(ObjectHandle space) => $"{(await space.LogAsync().LastAsync()).Payload}";

    public const string Encrypted = "\"hhs-actors/sealed_v1\"";
    public const string ForOriginals = "\"type\":\"hhs/";
    public const string NeedsWrite = ":\"write\"";
    public const string DefinesWrite = "\"write\":{\"managedBy\"";
    public const string Seeded = "\"seed\":\"fixed";
    public const string Release = "d3c0937";
}
