using Hhs.Model.Dag;
using Hhs.Model.Types.Log;

namespace Hhs.Actors.Objects;

/// <summary>Merges the removal of a log's unsaved records with their replay.</summary>
internal static class LogChanges
{
    /// <summary>Returns one change for both steps, or null if the first step also adds records or the second also removes some.</summary>
    /// <remarks>A replayed record that keeps its place is left out, because a view that appends each added record would show it twice.</remarks>
    public static LogDelta? Merge(LogDelta back, LogDelta? forward, IReadOnlyDictionary<ContentHash, IReadOnlyList<ContentHash>> replayed)
    {
        if (back.Added.Count > 0 || forward?.Removed.Count > 0) return null;
        var added = forward?.Added ?? [];
        var numbers = added.Index().ToDictionary(each => each.Item.Record.Entry, each => each.Index);
        var removed = new List<(int Index, LogRecord Record)>();
        var inPlace = new HashSet<int>();
        int last = -1;
        foreach (var (oldNumber, old) in back.Removed.Index())
        {
            int number = replayed.GetValueOrDefault(old.Record.Entry) is [.., var entry] ? numbers.GetValueOrDefault(entry, -1) : -1;
            // A record's index minus its number within the change is the count of kept records before it.
            bool keepsPlace = number > last && added[number].Index - number == old.Index - oldNumber;
            if (keepsPlace) inPlace.Add(last = number);
            else removed.Add(old);
        }
        return new([.. added.Where((_, number) => !inPlace.Contains(number))], removed, DagVersion.Empty);
    }
}
