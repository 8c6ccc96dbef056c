using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;

namespace Hhs.Hosting;

/// <summary>Tells a page whether it may still show its stored results, before its runtime has started. It changes no right.</summary>
/// <remarks>A user without access learns only whether a name is deleted. Source: docs/protocol/login.md#access-reports.</remarks>
internal sealed class AccessReport(ILoginHost host, LoginDevice login)
{
    /// <summary>Reads the first names of a request. Returns null if its body is too long, or is no JSON array of strings.</summary>
    public static async Task<List<string>?> ReadNamesAsync(Stream body, int namesMax, CancellationToken cancel)
    {
        using var json = new MemoryStream();
        byte[] buffer = new byte[4096];
        while (await body.ReadAsync(buffer, cancel).ConfigureAwait(false) is > 0 and var count)
        {
            if (json.Length + count > BodyBytesMax) return null;
            json.Write(buffer, 0, count);
        }
        try
        {
            using var document = JsonDocument.Parse(json.ToArray());
            var names = document.RootElement.EnumerateArray().Select(name => name.GetString() ?? throw new JsonException());
            return [.. names.Take(namesMax).Distinct(StringComparer.Ordinal)];
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Returns a report for each registered name. It throws the exception of the app's callback.</summary>
    public async Task<JsonObject> BuildAsync(List<string> requested, CancellationToken cancel)
    {
        var names = requested.Where(name => host.RegistrationOf(name) is not null).ToList();
        bool isRevoked = new UserRights(host, login.User).IsLoginRevoked(login);
        var settled = host.FindSettled(names);
        var reports = new JsonObject();
        await using var scope = host.CreateScope();
        foreach (string name in names)
        {
            cancel.ThrowIfCancellationRequested();
            var collection = settled.GetValueOrDefault(name) ?? await host.FindAsync(name).ConfigureAwait(false);
            // The callback is not asked about a deleted collection, because it may throw for one.
            bool isDeleted = collection.Generation.IsDeleted;
            var access = isRevoked || isDeleted ? Access.None : await scope.GetAccessAsync(login.Claims, name).ConfigureAwait(false);
            reports[name] = access == Access.None
                ? new JsonObject { ["access"] = "none", ["isErased"] = isDeleted || host.Options.WipeOnLostAccess }
                : new JsonObject { ["access"] = access == Access.Write ? "write" : "read", ["id"] = collection.Id?.ToString() };
        }
        return reports;
    }

    private const int BodyBytesMax = 1 << 20;
}
