using Hhs.Model.Json;

namespace Hhs.Model.Tests.States;

/// <summary>A proof taken apart, so that a liar can change any piece of it.</summary>
internal sealed record ProofParts(List<List<ProofNode>> Beside, List<ProofRow> Items)
{
    /// <summary>Takes an honest one from the front of an answer.</summary>
    public static ProofParts Take(ref ReadOnlyMemory<byte> from)
    {
        var beside = new List<List<ProofNode>>();
        for (int i = Number(ref from) * 2; i > 0; i--)
        {
            var nodes = new List<ProofNode>();
            for (int n = Number(ref from); n > 0; n--) nodes.Add(new(Bytes(ref from, 32), Bytes(ref from, Number(ref from)), Number(ref from)));
            beside.Add(nodes);
        }
        var items = new List<ProofRow>();
        for (int n = Number(ref from); n > 0; n--)
        {
            int code = Number(ref from);
            byte[]? key = code == 0 ? null : Bytes(ref from, code - 1);
            int size = Number(ref from), length = Number(ref from);
            byte mark = length > TreeItem.ShortMax ? Bytes(ref from, 1)[0] : (byte)2;
            items.Add(new(key, size, length, mark, Bytes(ref from, mark == 0 ? 32 : length)));
        }
        return new(beside, items);
    }

    public ProofParts Copy() => new([.. Beside.Select(nodes => nodes.ToList())], [.. Items]);

    public void WriteTo(JsonBuffer to)
    {
        Varint.Write(Beside.Count / 2, to);
        foreach (var nodes in Beside)
        {
            Varint.Write(nodes.Count, to);
            foreach (var node in nodes)
            {
                to.Add(node.Hash);
                Varint.Write(node.LastKey.Length, to);
                to.Add(node.LastKey);
                Varint.Write(node.Size, to);
            }
        }
        Varint.Write(Items.Count, to);
        foreach (var item in Items)
        {
            Varint.Write(item.Key is null ? 0 : item.Key.Length + 1, to);
            to.Add(item.Key ?? []);
            Varint.Write(item.Size, to);
            Varint.Write(item.Length, to);
            if (item.Mark < 2) to.Add(item.Mark);
            to.Add(item.Value);
        }
    }

    private static int Number(ref ReadOnlyMemory<byte> from) => RangeProof.TryTakeCount(ref from, out int number) ? number : throw new InvalidOperationException("the proof is not honest");

    private static byte[] Bytes(ref ReadOnlyMemory<byte> from, int count)
    {
        byte[] bytes = from[..count].ToArray();
        from = from[count..];
        return bytes;
    }
}

/// <summary>A node beside what a proof shows.</summary>
internal sealed record ProofNode(byte[] Hash, byte[] LastKey, int Size);

/// <summary>An item that a proof shows: 0 where only the digest of a long value follows, 1 for the value, 2 for a short one.</summary>
internal sealed record ProofRow(byte[]? Key, int Size, int Length, byte Mark, byte[] Value);
