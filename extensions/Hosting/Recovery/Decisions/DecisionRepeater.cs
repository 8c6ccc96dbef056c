using System.Globalization;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Replicas;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Repeats the decisions that devices bring back to a restored server. Any thread may call this class.</summary>
/// <remarks>
/// Revocations take effect at once, and so do deletions unless they are <see cref="WaitingErasures"/>.
/// A forgetting waits for the recovery's end, because a device may bring the newer generation back.
/// Every step can run twice, also on two instances at once. Source: docs/protocol/recovery.md#decisions.
/// </remarks>
internal sealed partial class DecisionRepeater(LoginServer server)
{
    private readonly LoginWorkQueue _queue = new(server.Host), _forgetting = new(server.Host);
    private readonly DecisionRecords _records = new(server.Host.Journal);
    private readonly GenerationStore _generations = new(server.Host.Journal);

    private ILoginHost Host => server.Host;

    /// <summary>Repeats those of a device's decisions that the store lacks. Returns the erasures that wait for the operator instead.</summary>
    public async Task<List<Decision>> RepeatAsync(IReadOnlyList<Decision> decisions)
    {
        List<Decision> waiting = [];
        await _queue.RunAsync(() =>
        {
            var recent = server.Decisions.Read();
            var lost = decisions.Distinct().Where(decision => !recent.Contains(decision) && IsLost(decision)).OrderBy(decision => decision.Time).ToList();
            if (lost.Count == 0) return Task.CompletedTask;
            Host.Recovery.Start("a device has a revocation or an erasure that the store lacks", TimeOf(lost[^1]));
            waiting = Host.Recovery.Erasures.Hold(lost);
            return ApplyAsync([.. lost.Except(waiting)]);
        }).ConfigureAwait(false);
        return waiting;
    }

    /// <summary>Repeats or discards the erasures that wait for the operator.</summary>
    public Task ResolveAsync(bool confirm) => _queue.RunAsync(async () =>
    {
        var erasures = Host.Recovery.Erasures;
        if (confirm) await ApplyAsync(erasures.ReadAll()).ConfigureAwait(false);
        else erasures.Discard(erasures.ReadAll());
        erasures.DeleteResolved();
    });

    /// <summary>Forgets the histories again whose newer generation no device has brought back. Call it when a recovery ends, and regularly.</summary>
    public Task ForgetDueAsync() => _forgetting.RunAsync(() => Host.TryAsync(LogFailure, async () =>
    {
        var due = _records.DueForgettings;
        var names = FindNames(Host, due);
        foreach (var forgetting in due.TakeWhile(_ => Host.Recovery.Policy.MayErase()))
        {
            string? name = names.GetValueOrDefault(forgetting.Subject);
            if (name is not null && IsReturning(name)) continue;
            if (name is not null) await ForgetAsync(name, forgetting).ConfigureAwait(false);
            _records.RemoveDue(forgetting);
        }
    }));

    /// <summary>Returns the names of the store's collections that decisions are about, by their hashes.</summary>
    public static Dictionary<ContentHash, string> FindNames(ILoginHost host, List<Decision> decisions)
    {
        if (decisions.Count == 0) return [];
        var hashes = decisions.Select(decision => decision.Subject).ToHashSet();
        var names = new LocalNames(host.Journal).All.Select(named => named.Name);
        return names.Where(name => hashes.Contains(GenerationStore.HashOf(name)) && host.RegistrationOf(name) is not null).ToDictionary(GenerationStore.HashOf);
    }

    private bool IsLost(Decision decision) => _records.Lacks(decision) && !Host.Recovery.Erasures.IsDiscarded(decision);

    private async Task ApplyAsync(List<Decision> lost)
    {
        if (lost.Count == 0) return;
        using var delay = Host.Recovery.DelayEnd();
        var visits = await RevokeAsync(lost.FindAll(decision => decision.IsAboutUser)).ConfigureAwait(false);
        await DeleteAsync(lost.FindAll(decision => decision.Kind == DecisionKind.Deletion)).ConfigureAwait(false);
        foreach (var forgetting in lost.Where(decision => decision.Kind == DecisionKind.Forgetting)) _records.AddRepeated(forgetting, Host.Time.GetUtcNow());
        foreach (var visit in visits) await visit.ReportAsync().ConfigureAwait(false);
        Report(lost);
        await server.Decisions.OnUserChangedAsync().ConfigureAwait(false);
        if (lost.Exists(decision => decision.Kind == DecisionKind.Forgetting) && Host.Recovery.Policy.MayErase()) _ = ForgetLaterAsync();
    }

    private async Task<List<RevokedVisits>> RevokeAsync(List<Decision> revocations)
    {
        var visits = new List<RevokedVisits>();
        foreach (var revocation in revocations)
        {
            visits.Add(new(server, revocation));
            await visits[^1].FindAsync().ConfigureAwait(false);
            await server.RepeatRevocationAsync(revocation.Subject, TimeOf(revocation), revocation.Kind == DecisionKind.UserDeletion).ConfigureAwait(false);
            _records.AddRepeated(revocation, Host.Time.GetUtcNow());
        }
        return visits;
    }

    // The names are deleted concurrently, so that none is served while the others are cleaned up.
    private Task DeleteAsync(List<Decision> deletions)
    {
        var names = FindNames(Host, deletions);
        return Task.WhenAll(deletions.GroupBy(deletion => deletion.Subject).Select(async ofName =>
        {
            foreach (var deletion in ofName)
            {
                await Host.WithStepsAsync(steps => names.TryGetValue(deletion.Subject, out string? name)
                    ? steps.RepeatDeletionAsync(name, deletion.Time)
                    : steps.RepeatDeletionAsync(deletion.Subject, deletion.Time)).ConfigureAwait(false);
                _records.AddRepeated(deletion, Host.Time.GetUtcNow());
            }
        }));
    }

    // The device that has brought the record may have the newer generation too, and needs a moment to bring that back.
    private async Task ForgetLaterAsync()
    {
        await Host.DelayAsync(LateForgettingDelay).ConfigureAwait(false);
        await ForgetDueAsync().ConfigureAwait(false);
    }

    // A device can leave for good in the middle of its upload, so only a running upload counts.
    private bool IsReturning(string name) => new FormerGenerations(Host.Journal).ReturningOf(name)
        .Select(record => $"{Host.IdOf(name, record.State)}")
        .Any(topic => server.Sockets.Any(socket => socket.Collections.Topics.Contains(topic)));

    private async Task ForgetAsync(string name, Decision forgetting)
    {
        try
        {
            if (_generations.Read(name).Number < forgetting.Time) await Host.WithStepsAsync(steps => steps.ForgetAsync(name)).ConfigureAwait(false);
        }
        catch (HhsException refused)
        {
            Host.Recovery.Report(RecoveryFindingKind.Other, name, "The forgotten history is back. Call ForgetHistoryAsync again", refused.Message);
        }
    }

    // One finding covers a kind, because the report is bounded, and the name of a deleted collection must not stay.
    private void Report(List<Decision> repeated)
    {
        foreach (var same in repeated.GroupBy(decision => decision.Kind))
        {
            string calls = same.Key switch
            {
                DecisionKind.Revocation => "Revocations",
                DecisionKind.UserDeletion => "Deletions of users",
                DecisionKind.Deletion => "Deletions of collections",
                _ => "Forgettings",
            };
            string times = string.Create(CultureInfo.InvariantCulture, $"from {TimeOf(same.First()):O} to {TimeOf(same.Last()):O}");
            Host.Recovery.Report(RecoveryFindingKind.DecisionRepeated, "", $"{calls} {times} have come back: {same.Count()}");
        }
    }

    private static DateTimeOffset TimeOf(Decision decision) => DateTimeOffset.FromUnixTimeMilliseconds(decision.Time);

    [LoggerMessage(50, LogLevel.Warning, "An erasure that was lost with the restore cannot be repeated now, and is tried again later")]
    private static partial void LogFailure(ILogger log, Exception failure);

    private static readonly TimeSpan LateForgettingDelay = TimeSpan.FromSeconds(10);
}
