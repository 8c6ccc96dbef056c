using Hhs.Model.Identity;

namespace Hhs.Model.Types.Sealed;

/// <summary>Entry of a private object: the parts that everybody reads, and the ciphertext.</summary>
/// <param name="Author">Key id of who signed it.</param>
/// <param name="Salt">What makes its keys its own.</param>
/// <param name="Changes">What it changes about who may do what.</param>
/// <param name="Keys">Keys that it hands out; null for none.</param>
/// <param name="Needs">Epochs whose keys the author lacks.</param>
/// <param name="Content">What only members read; null for nothing.</param>
internal sealed record SealedEntry(string Author, ContentHash Salt, IReadOnlyList<Change> Changes, EpochKeys? Keys, IReadOnlyList<ContentHash> Needs,
    SealedContent? Content)
{
    /// <summary>Reads what a peer sent; null and the reason if it is no entry.</summary>
    /// <param name="payload">The payload.</param>
    /// <param name="isJudged">Whether it is in the log already, so that what is signed in it is known to be good.</param>
    /// <param name="why">The reason.</param>
    public static SealedEntry? Read(Literal.Map payload, bool isJudged, out Reject why)
    {
        var format = payload.Text("action") == "create" ? CreateFormat : Format;
        why = isJudged || format.Accepts(payload) ? default
            : new(RejectCode.InvalidOperation, format.Refusal(payload, "a field is missing, unknown or out of bounds"));
        if (why != default) return null;
        var changes = new List<Change>();
        foreach (var said in payload["change"] is Literal.Array all ? all.Items : [])
        {
            if (Change.Read(said, isJudged) is { } change)
            {
                changes.Add(change);
                continue;
            }
            why = new(RejectCode.InvalidOperation, $"change {changes.Count + 1} is none, or not signed by whom it has to be");
            return null;
        }
        var keys = payload["keys"] is Literal.Map given ? EpochKeys.Of(given) : null;
        var content = payload["content"] is Literal.Map hidden ? new SealedContent(ContentHash.Parse(hidden.Text("epoch")), hidden.Text("text")!) : null;
        return new(payload.Text(SignedPayload.Author)!, ContentHash.Parse(payload.Text("salt")), changes, keys,
            [.. PayloadFormat.Texts(payload["need"]).Select(need => ContentHash.Parse(need))], content);
    }

    /// <summary>Most changes of one entry.</summary>
    public const int ChangesMax = 64;

    /// <summary>Most epochs that one entry says it needs.</summary>
    public const int NeedsMax = 16;

    /// <summary>Most owners.</summary>
    public const int OwnersMax = 8;

    private const int TextUnitsMax = 961_300;   // the longest ciphertext in Base64

    private static readonly PayloadFormat ContentFormat = new(("epoch", true, PayloadFormat.Hash), ("text", true, PayloadFormat.Text(TextUnitsMax)));

    private static readonly (string, bool, Func<Literal, bool>)[] OfAll =
    [
        (SignedPayload.Author, true, literal => literal is Literal.String id && KeyId.TryParse(id.Value, out _)),
        ("salt", true, PayloadFormat.Hash),
        (SignedPayload.Signature, true, PayloadFormat.Text(88)),
    ];

    private static readonly PayloadFormat Format = new(
    [
        ("action", true, PayloadFormat.Constant("seal")), .. OfAll,
        ("change", false, PayloadFormat.ArrayOf(PayloadFormat.Anything, ChangesMax)), ("keys", false, EpochKeys.IsOne),
        ("need", false, PayloadFormat.ArrayOf(PayloadFormat.Hash, NeedsMax)), ("content", false, ContentFormat.Accepts),
    ]);

    private static readonly PayloadFormat CreateFormat = new(
    [
        ("action", true, PayloadFormat.Constant("create")), ("type", true, PayloadFormat.Constant(SealedType.Id)), .. OfAll,
        ("owners", true, PayloadFormat.ArrayOf(PayloadFormat.Anything, OwnersMax)), ("change", false, PayloadFormat.ArrayOf(PayloadFormat.Anything, 1)),
        ("keys", true, EpochKeys.IsOne), ("content", true, ContentFormat.Accepts),
    ]);
}

/// <summary>Ciphertext of an entry.</summary>
/// <param name="Epoch">Name of the epoch that it is under.</param>
/// <param name="Text">The ciphertext in Base64.</param>
internal sealed record SealedContent(ContentHash Epoch, string Text);
