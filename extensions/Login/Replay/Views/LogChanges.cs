using Hhs.Model.Types.Log;

namespace Hhs.Login;

/// <summary>Merges the removal of a log's records with their replay or copy.</summary>
internal static class LogChanges
{
    /// <summary>Returns one change for both steps, or null if the first step also adds records or the second also removes some.</summary>
    /// <remarks>A record that keeps its value and place is left out, because a view that appends each added record would show it twice.</remarks>
    public static LogDelta? Merge(LogDelta back, LogDelta? forward)
    {
        if (back.Added.Count > 0 || forward?.Removed.Count > 0) return null;
        var added = forward?.Added ?? [];
        // A record's index minus its number within the change is the count of kept records before it.
        var numbers = added.Index()
            .GroupBy(each => (each.Item.Index - each.Index, each.Item.Record.Value), each => each.Index)
            .ToDictionary(group => group.Key, group => new Queue<int>(group));
        var removed = new List<(int Index, LogRecord Record)>();
        var inPlace = new HashSet<int>();
        int last = -1;
        foreach (var (oldNumber, old) in back.Removed.Index())
        {
            var candidates = numbers.GetValueOrDefault((old.Index - oldNumber, old.Record.Value)) ?? [];
            while (candidates.TryPeek(out int passed) && passed <= last) candidates.Dequeue();
            if (candidates.TryDequeue(out int number)) inPlace.Add(last = number);
            else removed.Add(old);
        }
        return new(added.Where((_, number) => !inPlace.Contains(number)).ToArray(), removed, DagVersion.Empty);
    }
}
