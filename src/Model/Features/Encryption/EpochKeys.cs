using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Sealed;

/// <summary>The key boxes with which an entry distributes an epoch's seed. Only its recipient can check whether a box is valid.</summary>
/// <param name="Epoch">The epoch's name, against which a recipient verifies the seed.</param>
/// <param name="Carries">For a new epoch, the seeds of older epochs by name, each masked with the new seed. Null if the entry creates no epoch.</param>
/// <param name="After">The earlier epoch whose key is needed to open the short boxes. Null if there are no short boxes.</param>
/// <param name="Short">The ephemeral public key that all short boxes share, followed by the short boxes.</param>
/// <param name="Long">The long boxes, which need no earlier key.</param>
internal sealed record EpochKeys(ContentHash Epoch, IReadOnlyDictionary<ContentHash, ContentHash>? Carries, ContentHash? After, byte[] Short, byte[] Long)
{
    /// <summary>
    /// Returns true if the literal has the right format. The contents of the boxes are not checked, because only their recipients can open them.
    /// </summary>
    public static bool IsWellFormed(Literal literal) => Format.Accepts(literal) && literal is Literal.Map map && map.Has("after") == map.Has("short");

    /// <summary>Parses a map that has passed <see cref="IsWellFormed"/>.</summary>
    public static EpochKeys Parse(Literal.Map map) => new(
        ContentHash.Parse(map.Text("epoch")),
        (map["carries"] as Literal.Map)?.Entries.ToArray()
            .ToDictionary(pair => ContentHash.Parse(pair.Key), pair => ContentHash.Parse(((Literal.String)pair.Value).Value)),
        map.Text("after") is { } after ? ContentHash.Parse(after) : null, BytesIn(map, "short"), BytesIn(map, "long"));

    /// <summary>Returns the keys in their payload format.</summary>
    public Literal.Map ToLiteral()
    {
        var map = Literal.Map.Of(("epoch", Epoch.ToString()));
        if (Carries is not null) map = map.With("carries", Literal.Map.FromPairs([.. Carries.Select(pair =>
            KeyValuePair.Create(pair.Key.ToString(), (Literal)pair.Value.ToString()))]));
        if (After is { } after) map = map.With("after", after.ToString()).With("short", Convert.ToBase64String(Short));
        return Long.Length > 0 ? map.With("long", Convert.ToBase64String(Long)) : map;
    }

    /// <summary>For each box: the first bytes of the recipient's key id, whether the box is short, and its offset in bytes.</summary>
    public IEnumerable<(uint Hint, bool IsShort, int From)> Boxes
    {
        get
        {
            for (int at = KeyBox.SharedBytes; at < Short.Length; at += KeyBox.ShortBytes) yield return (KeyBox.HintIn(Short.AsSpan(at)), true, at);
            for (int at = 0; at < Long.Length; at += KeyBox.LongBytes) yield return (KeyBox.HintIn(Long.AsSpan(at)), false, at);
        }
    }

    private static byte[] BytesIn(Literal.Map map, string field) => map.Text(field) is { } text ? Convert.FromBase64String(text) : [];

    private static Func<Literal, bool> BoxesFormat(int headerBytes, int boxBytes) => literal =>
    {
        if (literal is not Literal.String { Value.Length: <= UnitsMax } text) return false;
        var bytes = new byte[text.Value.Length / 4 * 3];
        if (!Convert.TryFromBase64String(text.Value, bytes, out int length) || length <= headerBytes || (length - headerBytes) % boxBytes != 0) return false;
        return BoundSignature.IsCanonicalBase64(text.Value, bytes.AsSpan(0, length));
    };

    private static bool IsCarried(Literal literal) => PayloadFormat.MapOf(PayloadFormat.Hash, CarriedMax)(literal)
        && ((Literal.Map)literal).Entries.ToArray().All(pair => ContentHash.TryParse(pair.Key, out _));

    /// <summary>The maximum number of older epochs whose seeds a new epoch carries.</summary>
    public const int CarriedMax = 1_024;

    private const int UnitsMax = 800_000;

    private static readonly PayloadFormat Format = new(
        ("epoch", true, PayloadFormat.Hash), ("carries", false, IsCarried), ("after", false, PayloadFormat.Hash),
        ("short", false, BoxesFormat(KeyBox.SharedBytes, KeyBox.ShortBytes)), ("long", false, BoxesFormat(0, KeyBox.LongBytes)));
}
