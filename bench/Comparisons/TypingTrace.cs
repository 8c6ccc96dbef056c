using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Text;

namespace Hhs.Bench.Peers;

/// <summary>A long editing session of single characters.</summary>
/// <remarks>
/// The trace is generated, in the shape of the automerge-perf trace: 182,000 inserts and 78,000 deletes,
/// in typing runs with corrections by backspace and jumps of the cursor.
/// </remarks>
internal static class TypingTrace
{
    /// <summary>Writes the trace as a JSON array, for other implementations: an insert is [index, character], a delete [index].</summary>
    public static void WriteJson(TextWriter to) =>
        to.Write($"[{string.Join(",\n", Generate(Edits).Select(e => e.Inserted is { } unit ? $"[{e.Index},\"{unit}\"]" : $"[{e.Index}]"))}]");

    /// <summary>The trace with an entry a keystroke, and the text that it ends with.</summary>
    internal static List<Entry> Play(List<(int Index, char? Inserted)> trace, out string final, Func<string>? nonce = null)
    {
        var writer = new Writer(new Store(), TextPayloads.Create("trace")) { Nonce = nonce };
        foreach (var (index, inserted) in trace)
        {
            if (inserted is { } unit) writer.Insert(index, unit.ToString());
            else writer.Delete(index, 1);
        }
        final = TextOf(writer.Replica);
        return writer.Entries;
    }

    // Runs of typing of some tens of characters; a third as many backspaces and deletes; then the cursor jumps, mostly not far.
    internal static List<(int Index, char? Inserted)> Generate(int edits)
    {
        var random = new Random(1);
        var trace = new List<(int, char?)>(edits);
        int length = 0, cursor = 0;
        while (trace.Count < edits)
        {
            for (int left = random.Next(1, 40); left > 0 && trace.Count < edits; left--)
            {
                trace.Add((cursor++, (char)('a' + random.Next(26))));
                length++;
            }
            for (int left = random.Next(0, 18); left > 0 && cursor > 0 && trace.Count < edits; left--)
            {
                trace.Add((--cursor, null));
                length--;
            }
            cursor = random.Next(10) == 0 ? random.Next(length + 1) : Math.Clamp(cursor + random.Next(-200, 201), 0, length);
        }
        return trace;
    }

    /// <summary>The text after the first edits of the trace, without any replicated type.</summary>
    internal static string TextAfter(int edits)
    {
        var text = new List<char>();
        foreach (var (index, inserted) in Generate(edits))
        {
            if (inserted is { } unit) text.Insert(index, unit);
            else text.RemoveAt(index);
        }
        return new([.. text]);
    }

    private static string TextOf(Replica replica) => ((ReplicatedText)replica.Object!).View(replica.Log.FrontierVersion).Text;

    private sealed class Writer
    {
        private readonly Store _store;
        private readonly ReplicatedText _text;

        public Writer(Store store, Literal.Map create)
        {
            _store = store;
            var entry = Entry.Make(create, Position.Empty);
            Replica = Replica.Empty(entry.Hash, store, TypeRegistry.BuiltIn);
            Append(entry);
            _text = (ReplicatedText)Replica.Object!;
        }

        public Replica Replica { get; }

        public List<Entry> Entries { get; } = [];

        public Func<string>? Nonce { get; init; }

        public void Insert(int index, string text) => Write(TextPayloads.Insert(View, index, text));

        public void Delete(int index, int count)
        {
            foreach (var payload in TextPayloads.Delete(View, index, count)) Write(payload);
        }

        private TextView View => _text.View(Replica.Log.FrontierVersion);

        private void Write(Literal.Map payload) => Append(Entry.Make(Nonce is null ? payload : payload.With("nonce", Nonce()), Replica.Log.Frontier));

        private void Append(Entry entry)
        {
            if (Replica.Admit(entry) is not Judgement.Admitted) throw new InvalidOperationException("an edit of our own was refused");
            _store.Add(entry);
            Entries.Add(entry);
        }
    }

    private sealed class Store : IPayloadSource
    {
        private readonly Dictionary<ContentHash, Literal.Map> _payloads = [];

        public void Add(Entry entry) => _payloads.Add(entry.Hash, (Literal.Map)entry.Payload);

        public Literal.Map PayloadOf(ContentHash entry) => _payloads[entry];
    }

    // As many as the automerge-perf trace has.
    internal const int Edits = 259_778;
}
