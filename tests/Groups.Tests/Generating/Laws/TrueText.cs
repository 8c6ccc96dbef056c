using System.Text;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Groups.Tests;

/// <summary>A shared text as a plain list of letters, without runs. A deleted letter has no unit. No history is long enough to displace one.</summary>
internal sealed record TrueText((long Id, char? Unit)[] Letters)
{
    public static readonly TrueText Empty = new([]);

    public string Visible => string.Concat(Letters.Select(letter => letter.Unit));

    /// <summary>Returns the text that a write has set as a whole.</summary>
    public static TrueText Of(string text, ContentHash write)
    {
        long first = 1 + write.ToBytes().Take(6).Aggregate(0L, (number, next) => (number * 256) + next);
        return new([.. text.Select((unit, index) => (first + index, (char?)unit))]);
    }

    public bool HasIdsOf(TextRun[] runs) => Letters.Select(letter => (letter.Id, letter.Unit is not null))
        .SequenceEqual(runs.SelectMany(run => IdsFrom(run.First, run.Count).Select(id => (id, run.Age == 0))));

    /// <summary>Returns the text after a well-formed operation, or null if that is inapplicable.</summary>
    public TrueText? Edit(Literal.Map operation)
    {
        var edited = Letters.ToList();
        foreach (var deletion in ItemsOf(operation["delete"]).Select(NumbersOf))
        {
            bool IsNamed((long Id, char? Unit) letter) => letter.Id >= deletion[0] && letter.Id < deletion[0] + deletion[1];
            if (Letters.Count(IsNamed) < deletion[1]) return null;
            edited = edited.ConvertAll(letter => IsNamed(letter) ? (letter.Id, null) : letter);
        }

        foreach (var insert in ItemsOf(operation["insert"]).Select(ItemsOf))
        {
            long anchor = NumberOf(insert[0]);
            var added = LettersOf(insert, NumberOf(operation["id"]) + edited.Count - Letters.Length);
            if ((anchor != 0 && !Has(anchor)) || added.Exists(letter => Has(letter.Id))) return null;
            edited.InsertRange(edited.FindIndex(letter => letter.Id == anchor) + 1, added);
        }

        var result = new TrueText([.. edited]);
        bool hasLoneSurrogate = Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(result.Visible)) != result.Visible;
        return hasLoneSurrogate ? null : result;
    }

    private bool Has(long id) => Letters.Any(letter => letter.Id == id);

    private static List<(long Id, char? Unit)> LettersOf(Literal[] insert, long firstId)
    {
        var units = new Queue<char>(((Literal.String)insert[1]).Value);
        long[] runs = insert.Length > 2 ? NumbersOf(insert[2]) : [firstId, units.Count, 0];
        return [.. runs.Chunk(3).SelectMany(run => IdsFrom(run[0], run[1]).Select(id => (id, run[2] == 0 ? units.Dequeue() : (char?)null)))];
    }

    private static IEnumerable<long> IdsFrom(long first, long count) => Enumerable.Range(0, (int)count).Select(offset => first + offset);

    private static Literal[] ItemsOf(Literal? list) => ((Literal.Array)list!).Items.ToArray();

    private static long[] NumbersOf(Literal list) => Array.ConvertAll(ItemsOf(list), NumberOf);

    private static long NumberOf(Literal? number) => (long)((Literal.Number)number!).Value;
}
