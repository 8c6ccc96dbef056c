namespace Hhs.Model;

/// <summary>
/// The part of an entry that distributes an encryption key. It holds one box for each recipient. A box is an encrypted copy of the key's seed.
/// </summary>
/// <remarks>An epoch is the period in which one key is used. Only the recipient of a box can check whether the box is valid.</remarks>
/// <param name="Epoch">The name of the key's epoch. The name is a hash, so a recipient can use it to verify the seed.</param>
/// <param name="Carries">The seeds of older keys, by epoch name. Each is encrypted with the new seed. Null unless the entry creates a new key.</param>
/// <param name="After">The epoch of the earlier key that is needed to decrypt <c>Short</c>. Null if <c>Short</c> is empty.</param>
/// <param name="Short">One ephemeral public key, followed by compact boxes. These boxes are for the readers that have the earlier key.</param>
/// <param name="Long">Larger boxes, which can be decrypted without an earlier key.</param>
internal sealed record EpochKeys(ContentHash Epoch, IReadOnlyDictionary<ContentHash, ContentHash>? Carries, ContentHash? After, byte[] Short, byte[] Long)
{
    /// <summary>
    /// Returns true if the literal has the right format. The encrypted keys inside it are not checked, because only their recipients can decrypt them.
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

    /// <summary>
    /// Lists the key boxes (copies of the key, each encrypted for one reader).
    /// Each item has the first bytes of the reader's key id, whether the box is in <c>Short</c> or in <c>Long</c>, and its byte offset in that array.
    /// </summary>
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

    /// <summary>The maximum number of older keys that a new encryption key can come with, as encrypted copies.</summary>
    public const int CarriedMax = 1_024;

    private const int UnitsMax = 800_000;

    private static readonly PayloadFormat Format = new(
        ("epoch", true, PayloadFormat.Hash), ("carries", false, IsCarried), ("after", false, PayloadFormat.Hash),
        ("short", false, BoxesFormat(KeyBox.SharedBytes, KeyBox.ShortBytes)), ("long", false, BoxesFormat(0, KeyBox.LongBytes)));
}
