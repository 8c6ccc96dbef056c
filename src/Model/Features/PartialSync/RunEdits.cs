using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Parts;

/// <summary>Edits that turn a list or a text into another: what is between their common beginning and their common end.</summary>
internal static class RunEdits
{
    /// <summary>Operations on the list as it is.</summary>
    public static IReadOnlyList<Literal.Map> Of(ReplicatedSequence list, HeldRange now)
    {
        var view = list.View(list.Scope.Log.FrontierVersion);
        Literal[] old = [.. view.Items()], items = [.. now.Items.Select(item => ((Literal.Array)HeldRange.ValueOf(item)).Items[2])];
        var (start, removed, added) = Between(old.Length, items.Length, (i, j) => old[i].Equals(items[j]));
        var deletes = removed > 0 ? SequencePayloads.Delete(view, start, removed) : [];
        var inserts = items[start..(start + added)].Chunk(SequencePayloads.ItemsMax).Reverse().Select(some => SequencePayloads.Insert(view, start, some));
        return [.. deletes, .. inserts];
    }

    /// <summary>Operations on the text as it is.</summary>
    public static IReadOnlyList<Literal.Map> Of(ReplicatedText text, HeldRange wanted)
    {
        var view = text.View(text.Scope.Log.FrontierVersion);
        string old = view.Text, now = string.Concat(wanted.Items.Select(item => ((Literal.String)((Literal.Array)HeldRange.ValueOf(item)).Items[2]).Value));
        var (start, removed, added) = Between(old, now);
        var operations = new List<Literal.Map>(removed > 0 ? TextPayloads.Delete(view, start, removed) : []);
        if (added > 0) operations.Add(TextPayloads.Insert(view, start, now.Substring(start, added)));
        return operations;
    }

    /// <summary>The part in which two texts differ, and how long it is in each. A character of two units is in it whole.</summary>
    public static (int Start, int Removed, int Added) Between(string old, string now)
    {
        var (start, removed, added) = Between(old.Length, now.Length, (i, j) => old[i] == now[j]);
        if (start > 0 && char.IsHighSurrogate(now.Length > start - 1 ? now[start - 1] : old[start - 1]))
            (start, removed, added) = (start - 1, removed + 1, added + 1);
        bool endsWithin = IsWithinPair(old, start + removed) || IsWithinPair(now, start + added);
        return endsWithin ? (start, removed + 1, added + 1) : (start, removed, added);

        static bool IsWithinPair(string text, int at) => at < text.Length && char.IsLowSurrogate(text[at]);
    }

    // What is left between what two rows have in common at their beginnings and at their ends.
    private static (int Start, int Removed, int Added) Between(int old, int now, Func<int, int, bool> isSame)
    {
        int start = 0, end = 0;
        while (start < old && start < now && isSame(start, start)) start++;
        while (end < old - start && end < now - start && isSame(old - 1 - end, now - 1 - end)) end++;
        return (start, old - start - end, now - start - end);
    }
}
