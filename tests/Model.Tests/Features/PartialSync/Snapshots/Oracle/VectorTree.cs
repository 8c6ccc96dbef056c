using System.Globalization;
using System.Text;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>A tree of the vectors: items, what becomes of them, and a proof of one leaf in the middle.</summary>
internal sealed record VectorTree(string Name, ContentHash Object, IReadOnlyList<OracleItem> Items)
{
    private bool HasKeys => Items.Count > 0 && Items[0].Key is not null;

    public static IEnumerable<VectorTree> All()
    {
        var obj = ContentHash.Of("object"u8);
        yield return new("nothing", obj, []);
        yield return new("long values, and items of several elements", obj, [.. Enumerable.Range(60, 10).Select(n => new OracleItem(null, new string('v', n), n))]);
        // Of all objects the first in which there are three levels and more.
        foreach (bool hasKeys in (bool[])[true, false])
        {
            List<OracleItem> items = [.. Enumerable.Range(0, 500).Select(n => new OracleItem(hasKeys ? KeyOf(n) : null, n))];
            yield return new(hasKeys ? "by keys" : "by place", Enumerable.Range(0, 1000).Select(ObjectOf).First(o => new OracleTree(o, hasKeys).LevelsOf(items).Count > 2), items);
        }
        yield return new("no key is marked", obj, [.. Chosen(false).Take(300)]);
        yield return new("every key is marked", obj, [.. Chosen(true).Take(20)]);

        IEnumerable<OracleItem> Chosen(bool isMarked) =>
            Enumerable.Range(0, int.MaxValue).Select(KeyOf).Where(key => OracleTree.IsMarked(obj, 0, key) == isMarked).Select(key => new OracleItem(key, true));
        static byte[] KeyOf(int n) => Encoding.UTF8.GetBytes(n.ToString("0000", CultureInfo.InvariantCulture));
        static ContentHash ObjectOf(int n) => ContentHash.Of(KeyOf(n));
    }

    public Literal.Map ToLiteral()
    {
        var levels = new OracleTree(Object, HasKeys).LevelsOf(Items);
        var (root, elements) = OracleTree.Of(Object, Items);
        int leaf = levels[0].Count / 2;
        return Literal.Map.Of(
            ("name", Name), ("object", Object.ToString()), ("root", root.ToString()), ("elements", elements),
            ("items", new Literal.Array([.. Items.Select(i => (Literal)new Literal.Array(i.Key is null ? [i.Elements, i.Value] : [i.Elements, i.Value, Encoding.UTF8.GetString(i.Key)]))])),
            ("levels", new Literal.Array([.. levels.Select(nodes => (Literal)new Literal.Array([.. nodes.Select(node => (Literal)node.Records.Count)]))])),
            ("proof", Literal.Map.Of(("leaf", leaf), ("bytes", Convert.ToBase64String(new OracleProof(Object, HasKeys).Make(Items, leaf, leaf))))));
    }
}
