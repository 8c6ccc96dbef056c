using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Sealed;

/// <summary>Keys of an epoch that an entry hands out. Whether a box is good is seen by whom it is for, and by nobody else.</summary>
/// <param name="Epoch">The epoch's name, by which its key is checked.</param>
/// <param name="Carries">Of a new epoch: the seeds of older ones by their names, hidden by its own; null where it is none.</param>
/// <param name="After">The epoch that short boxes rest on; null where there are none.</param>
/// <param name="Short">The key that short boxes share, and these.</param>
/// <param name="Long">Boxes that rest on nothing.</param>
internal sealed record EpochKeys(ContentHash Epoch, IReadOnlyDictionary<ContentHash, ContentHash>? Carries, ContentHash? After, byte[] Short, byte[] Long)
{
    /// <summary>Whether a literal has the form. What is in it is seen by whom it is for.</summary>
    public static bool IsOne(Literal literal) => Format.Accepts(literal) && literal is Literal.Map map && map.Has("after") == map.Has("short");

    /// <summary>Reads what <see cref="IsOne"/>.</summary>
    public static EpochKeys Of(Literal.Map map) => new(
        ContentHash.Parse(map.Text("epoch")),
        (map["carries"] as Literal.Map)?.Entries.ToArray()
            .ToDictionary(one => ContentHash.Parse(one.Key), one => ContentHash.Parse(((Literal.String)one.Value).Value)),
        map.Text("after") is { } after ? ContentHash.Parse(after) : null, BytesIn(map, "short"), BytesIn(map, "long"));

    /// <summary>The map as a payload has it.</summary>
    public Literal.Map ToLiteral()
    {
        var map = Literal.Map.Of(("epoch", Epoch.ToString()));
        if (Carries is not null) map = map.With("carries", Literal.Map.FromPairs([.. Carries.Select(one =>
            KeyValuePair.Create(one.Key.ToString(), (Literal)one.Value.ToString()))]));
        if (After is { } after) map = map.With("after", after.ToString()).With("short", Convert.ToBase64String(Short));
        return Long.Length > 0 ? map.With("long", Convert.ToBase64String(Long)) : map;
    }

    /// <summary>Whom the boxes are for, by the first bytes of their key ids, and where each begins.</summary>
    public IEnumerable<(uint Hint, bool IsShort, int From)> Boxes
    {
        get
        {
            for (int at = KeyBox.SharedBytes; at < Short.Length; at += KeyBox.ShortBytes) yield return (KeyBox.HintIn(Short.AsSpan(at)), true, at);
            for (int at = 0; at < Long.Length; at += KeyBox.LongBytes) yield return (KeyBox.HintIn(Long.AsSpan(at)), false, at);
        }
    }

    private static byte[] BytesIn(Literal.Map map, string field) => map.Text(field) is { } text ? Convert.FromBase64String(text) : [];

    private static Func<Literal, bool> BytesOf(int head, int each) => literal =>
    {
        if (literal is not Literal.String { Value.Length: <= UnitsMax } text) return false;
        var bytes = new byte[text.Value.Length / 4 * 3];
        if (!Convert.TryFromBase64String(text.Value, bytes, out int length) || length <= head || (length - head) % each != 0) return false;
        return BoundSignature.IsCanonicalBase64(text.Value, bytes.AsSpan(0, length));
    };

    private static bool IsCarried(Literal literal) => PayloadFormat.MapOf(PayloadFormat.Hash, CarriedMax)(literal)
        && ((Literal.Map)literal).Entries.ToArray().All(one => ContentHash.TryParse(one.Key, out _));

    /// <summary>Most epochs that a new one carries.</summary>
    public const int CarriedMax = 1_024;

    private const int UnitsMax = 800_000;

    private static readonly PayloadFormat Format = new(
        ("epoch", true, PayloadFormat.Hash), ("carries", false, IsCarried), ("after", false, PayloadFormat.Hash),
        ("short", false, BytesOf(KeyBox.SharedBytes, KeyBox.ShortBytes)), ("long", false, BytesOf(0, KeyBox.LongBytes)));
}
