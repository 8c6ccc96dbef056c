using System.Globalization;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Tells an operator why a store's sealer waits, and for whom.</summary>
/// <param name="Reason">A sentence about the wait of the whole store, or null.</param>
/// <param name="Groups">The groups that wait.</param>
internal sealed record WaitReport(string? Reason, IReadOnlyList<(ContentHash Id, GroupMessages.Wait Wait)> Groups)
{
    /// <summary>Asks each stored group, because a lost seal makes one wait even if the store does not.</summary>
    public static async Task<WaitReport> ReadAsync(IObjectHost host, IJournal journal, RestoreWatch watch, CancellationToken cancel)
    {
        List<(ContentHash, GroupMessages.Wait)> waiting = [];
        foreach (var id in GroupLogs.All(journal).Select(logs => logs.Key))
        {
            var wait = await new ObjectHandle(host, id).AskAsync<GroupMessages.Wait>(new GroupMessages.GetWait(), null, cancel).ConfigureAwait(false);
            if (wait.Seconds > 0) waiting.Add((id, wait));
        }
        return new(ReasonOf(watch), waiting);
    }

    /// <summary>Returns a sentence that says why and how long the store's groups wait, or null if they do not.</summary>
    public static string? ReasonOf(RestoreWatch watch)
    {
        if (watch.Waits.Current is not { } wait) return null;
        string cause = watch.Cause switch
        {
            WaitCause.Copy => "the store was restored, copied or replaced",
            WaitCause.Crash => "the relay has crashed and was down for long, as after the rollback of a disk",
            _ => "a restore was declared",
        };
        return $"Sealing waits, because {cause}. A group goes on when all its devices have connected, or in {TextOf(watch.Waits.Left(wait))}.";
    }

    public IEnumerable<string> Lines()
    {
        if (Reason is not null) yield return Reason;
        if (Groups.Count == 0) yield return "No stored group waits.";
        foreach (var (id, wait) in Groups)
        {
            yield return $"group {id} waits for up to {TextOf(TimeSpan.FromSeconds(wait.Seconds))}. Missing:";
            if (wait.Missing.Length == 0) yield return "  this device's relay, or guests whom it may have admitted since the backup";
            foreach (var (key, person, isLink) in wait.Missing) yield return $"  {(isLink ? "a guest of the invitation" : "the device")} {key} of {person}";
        }
    }

    private static string TextOf(TimeSpan time) => time > TimeSpan.FromHours(2)
        ? string.Create(CultureInfo.InvariantCulture, $"{time.TotalHours:0} hours")
        : string.Create(CultureInfo.InvariantCulture, $"{Math.Ceiling(time.TotalMinutes):0} min");
}
