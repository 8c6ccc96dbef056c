using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Model;

/// <summary>Computes the edits that turn one list or text into another, by replacing everything between their common prefix and common suffix.</summary>
/// <remarks>The caller appends each operation before it asks for the next one, because each insert is placed after the previous one.</remarks>
internal static class RunEdits
{
    /// <summary>Returns the operations that turn the current list into the items of a snapshot range.</summary>
    public static IEnumerable<Literal.Map> Of(ReplicatedSequence list, SnapshotRange now)
    {
        var view = list.View(list.Scope.Log.FrontierVersion);
        Literal[] old = [.. view.Items()], items = [.. now.Items.Select(item => ((Literal.Array)SnapshotRange.ValueOf(item)).Items[2])];
        var (start, removed, added) = DifferingRange(old.Length, items.Length, (i, j) => old[i].Equals(items[j]));
        foreach (var delete in removed > 0 ? SequencePayloads.Delete(view, start, removed) : []) yield return delete;
        foreach (var batch in items[start..(start + added)].Chunk(SequencePayloads.ItemsMax))
        {
            yield return SequencePayloads.Insert(list.View(list.Scope.Log.FrontierVersion), start, batch);
            start += batch.Length;
        }
    }

    /// <summary>Returns the operations that turn the current text into the text of a snapshot range.</summary>
    public static IEnumerable<Literal.Map> Of(ReplicatedText text, SnapshotRange target)
    {
        var view = text.View(text.Scope.Log.FrontierVersion);
        string old = view.Text, now = string.Concat(target.Items.Select(item => ((Literal.String)((Literal.Array)SnapshotRange.ValueOf(item)).Items[2]).Value));
        var (start, removed, added) = DifferingRange(old, now);
        foreach (var delete in removed > 0 ? TextPayloads.Delete(view, start, removed) : []) yield return delete;
        if (added == 0) yield break;
        foreach (string chunk in TextPayloads.SplitIntoInserts(now.Substring(start, added)))
        {
            yield return TextPayloads.Insert(text.View(text.Scope.Log.FrontierVersion), start, chunk);
            start += chunk.Length;
        }
    }

    /// <summary>Returns the start of the range in which two strings differ, and its length in each string. The range never splits a surrogate pair.</summary>
    public static (int Start, int Removed, int Added) DifferingRange(string old, string now)
    {
        var (start, removed, added) = DifferingRange(old.Length, now.Length, (i, j) => old[i] == now[j]);
        if (start > 0 && char.IsHighSurrogate(now.Length > start - 1 ? now[start - 1] : old[start - 1]))
            (start, removed, added) = (start - 1, removed + 1, added + 1);
        bool endsWithin = IsWithinPair(old, start + removed) || IsWithinPair(now, start + added);
        return endsWithin ? (start, removed + 1, added + 1) : (start, removed, added);

        static bool IsWithinPair(string text, int at) => at < text.Length && char.IsLowSurrogate(text[at]);
    }

    // Returns the range that remains of two sequences after removing their common prefix and suffix.
    private static (int Start, int Removed, int Added) DifferingRange(int old, int now, Func<int, int, bool> isSame)
    {
        int start = 0, end = 0;
        while (start < old && start < now && isSame(start, start)) start++;
        while (end < old - start && end < now - start && isSame(old - 1 - end, now - 1 - end)) end++;
        return (start, old - start - end, now - start - end);
    }
}
