using System.Text;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>The collections of a version, by their names.</summary>
internal sealed class OracleCollections : SortedDictionary<string, List<OracleItem>>
{
    public OracleCollections() : base(StringComparer.Ordinal) { }

    /// <summary>Takes an item; a collection is there once it holds something.</summary>
    public void Put(string collection, OracleItem item)
    {
        if (!TryGetValue(collection, out var items)) Add(collection, items = []);
        items.Add(item);
    }
}

/// <summary>docs/protocol/states.md#the-root-of-a-state.</summary>
/// <param name="Object">The object's id.</param>
/// <param name="Type">The object's type.</param>
/// <param name="Tips">The version, none of which reaches another.</param>
/// <param name="Entries">Entries in its history.</param>
/// <param name="Collections">What it holds.</param>
internal sealed record OracleHead(ContentHash Object, string Type, IReadOnlyList<ContentHash> Tips, int Entries, OracleCollections Collections)
{
    public Literal.Map Literal => Map(
        ("collections", OracleTree.Of(Object, Names()).Root.ToString()), ("entries", Entries), ("object", Object.ToString()),
        ("tips", Map([.. Tips.Select(t => (t.ToString(), (Literal)""))])), ("type", Type));

    public ContentHash Root => CanonicalJson.Hash(Literal);

    /// <summary>What somebody signs and sends.</summary>
    public Literal.Map ClaimBy(SecretKey author)
    {
        byte[] message = CanonicalJson.Write(Map(("protocol", "hhs-actors/state/v1"), ("state", Literal)));
        return Map(("author", author.KeyId.ToString()), ("publicKey", author.PublicKey.ToBase64()),
            ("signature", Convert.ToBase64String(author.Sign(message))), ("state", Literal));
    }

    /// <summary>Everything as lines, to be read where two differ.</summary>
    public override string ToString() => string.Join('\n', (string[])[
        $"{Literal}", .. Collections.Select(c => $"{c.Key}: {string.Join(", ", c.Value.Select(i => $"{(i.Key is null ? "" : Convert.ToHexString(i.Key))} {i.Value}"))}")]);

    private List<OracleItem> Names() => [.. Collections.Select(c =>
    {
        var (root, elements) = OracleTree.Of(Object, c.Value);
        return new OracleItem(Encoding.UTF8.GetBytes(c.Key), new Literal.Array(root.ToString(), elements));
    })];

    private static Literal.Map Map(params (string, Literal)[] entries) => Model.Json.Literal.Map.Of(entries);
}
