namespace Hhs.Model;

/// <summary>A parsed entry of a private object: its unencrypted parts and its ciphertext.</summary>
/// <param name="Author">The key id of the signer.</param>
/// <param name="Salt">The salt, which makes the entry's derived keys unique.</param>
/// <param name="Changes">The changes to members, devices, invitation links and rights.</param>
/// <param name="Keys">The encryption key that the entry distributes, encrypted for each recipient, or null.</param>
/// <param name="Needs">The names of the encryption keys that the author lacks and requests.</param>
/// <param name="Content">The encrypted content, or null.</param>
internal sealed record PrivateEntry(string Author, ContentHash Salt, IReadOnlyList<AccessChange> Changes, EpochKeys? Keys, IReadOnlyList<ContentHash> Needs,
    PrivateContent? Content)
{
    /// <summary>Parses a payload that a peer sent. Returns null if it is invalid.</summary>
    /// <param name="payload">The payload.</param>
    /// <param name="isVerified">True if the payload is already in the log, so that its format and inner signatures need no second check.</param>
    /// <param name="why">The reason, if the result is null.</param>
    public static PrivateEntry? Read(Literal.Map payload, bool isVerified, out Reject why)
    {
        var format = payload.Text("action") == "create" ? CreateFormat : Format;
        why = isVerified || format.Accepts(payload) ? default
            : new(RejectCode.InvalidOperation, format.ErrorMessage(payload, "a field is missing, unknown or out of bounds"));
        if (why != default) return null;
        var changes = new List<AccessChange>();
        foreach (var literal in payload["change"] is Literal.Array all ? all.Items : [])
        {
            if (AccessChange.Read(literal, isVerified) is { } change)
            {
                changes.Add(change);
                continue;
            }
            why = new(RejectCode.InvalidOperation, $"change {changes.Count + 1} is malformed, or lacks a valid signature");
            return null;
        }
        var keys = payload["keys"] is Literal.Map keysMap ? EpochKeys.Parse(keysMap) : null;
        var content = payload["content"] is Literal.Map contentMap
            ? new PrivateContent(ContentHash.Parse(contentMap.Text("epoch")), contentMap.Text("text")!)
            : null;
        ContentHash[] needs = payload["need"] is { } names ? [.. PayloadFormat.Texts(names).Select(name => ContentHash.Parse(name))] : [];
        return new(payload.Text(SignedPayload.Author)!, ContentHash.Parse(payload.Text("salt")), changes, keys, needs, content);
    }

    /// <summary>Returns true if a well-formed payload has content, and no other optional field.</summary>
    public static bool HasOnlyContent(Literal.Map payload) => payload.Count == RequiredFields + 1 && payload.Has("content");

    /// <summary>The maximum number of changes in one entry.</summary>
    public const int ChangesMax = 64;

    /// <summary>The maximum number of encryption keys that one entry can request.</summary>
    public const int NeedsMax = 16;

    /// <summary>The maximum number of owners of an object.</summary>
    public const int OwnersMax = 8;

    private const int RequiredFields = 4;
    private const int TextUnitsMax = 961_300;   // The maximum length of an entry's ciphertext, in Base64 characters.

    private static readonly PayloadFormat ContentFormat = new(("epoch", true, PayloadFormat.Hash), ("text", true, PayloadFormat.Text(TextUnitsMax)));

    private static readonly (string, bool, Func<Literal, bool>)[] CommonFields =
    [
        (SignedPayload.Author, true, literal => literal is Literal.String id && KeyId.TryParse(id.Value, out _)),
        ("salt", true, PayloadFormat.Hash),
        (SignedPayload.Signature, true, PayloadFormat.Text(88)),
    ];

    private static readonly PayloadFormat Format = new(
    [
        ("action", true, PayloadFormat.Constant("seal")), .. CommonFields,
        ("change", false, PayloadFormat.ArrayOf(PayloadFormat.Anything, ChangesMax)), ("keys", false, EpochKeys.IsWellFormed),
        ("need", false, PayloadFormat.ArrayOf(PayloadFormat.Hash, NeedsMax)), ("content", false, ContentFormat.Accepts),
    ]);

    private static readonly PayloadFormat CreateFormat = new(
    [
        ("action", true, PayloadFormat.Constant("create")), ("type", true, PayloadFormat.Constant(PrivateType.Id)), .. CommonFields,
        ("owners", true, PayloadFormat.ArrayOf(PayloadFormat.Anything, OwnersMax)), ("change", false, PayloadFormat.ArrayOf(PayloadFormat.Anything, 1)),
        ("keys", true, EpochKeys.IsWellFormed), ("content", true, ContentFormat.Accepts),
    ]);
}

/// <summary>The encrypted content of an entry.</summary>
/// <param name="Epoch">The name of the epoch whose key encrypts the content.</param>
/// <param name="Text">The ciphertext in Base64.</param>
internal sealed record PrivateContent(ContentHash Epoch, string Text);
