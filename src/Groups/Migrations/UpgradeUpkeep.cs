using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>A device's background work on its <see cref="UpgradeRecord"/>s: it follows each notice, and deletes each space whose time has come.</summary>
/// <param name="device">The device.</param>
internal sealed class UpgradeUpkeep(Device device)
{
    private readonly Dictionary<ContentHash, string> _reported = [];

    /// <summary>Runs until it is cancelled.</summary>
    /// <param name="wakeUp">Signals new work. With null, the records are read at intervals.</param>
    /// <param name="end">Ends the work. The next start resumes it.</param>
    public async Task RunAsync(WakeUp? wakeUp, CancellationToken end)
    {
        for (var pause = Interval; ;)
        {
            await Task.Delay(pause, Host.Time, end).ConfigureAwait(false);
            var next = wakeUp?.Next;
            bool isDone = await TryAsync(default, () => Host.EnterStoreAsync(() => RoundAsync(end)), end).ConfigureAwait(false);
            if (isDone && next is not null) await next.WaitAsync(end).ConfigureAwait(false);
            pause = isDone ? Interval : TimeSpan.FromTicks(Math.Min(pause.Ticks * 5 / 4, PauseMax.Ticks));
        }
    }

    /// <summary>Deletes the spaces whose time has come. A command calls this, because it ends before the background work begins.</summary>
    public async Task DeleteDueAsync(CancellationToken cancel)
    {
        foreach (var record in UpgradeRecord.All(Journal).Where(IsDue)) await DeleteAsync(record, cancel).ConfigureAwait(false);
    }

    private IDeviceHost Host => device.Host;

    private IJournal Journal => Host.Journal;

    private async Task<bool> RoundAsync(CancellationToken end)
    {
        bool isDone = true;
        foreach (var record in UpgradeRecord.All(Journal))
        {
            if (IsDue(record)) isDone &= await TryAsync(record.Space, () => DeleteAsync(record, end), end).ConfigureAwait(false);
            else if (!record.IsFollowed && IsStored(record.Space))
                isDone &= await TryAsync(record.Space, () => FollowAsync(record, end), end).ConfigureAwait(false);
        }
        return isDone;
    }

    private bool IsStored(ContentHash id) => Journal.Contains(id, id);

    // A deleted space is due again if somebody has fetched it by its id.
    private bool IsDue(UpgradeRecord record) => record.IsDeleted ? IsStored(record.Space) : record.DeleteAt <= Host.Time.GetUtcNow().ToUnixTimeSeconds();

    private async Task<bool> FollowAsync(UpgradeRecord record, CancellationToken end)
    {
        var space = await Host.FollowAsync(record.Space).ConfigureAwait(false);
        return await new SpaceFollower(device, space).StepAsync(end).ConfigureAwait(false) is not null;
    }

    private async Task<bool> DeleteAsync(UpgradeRecord record, CancellationToken cancel)
    {
        // If the user has deleted the group instead, the space is her last copy.
        if (record.Group is not { } id || !IsStored(id)) return true;
        var group = await Host.FollowAsync(id).ConfigureAwait(false);
        if (!record.IsDeleted && IsStored(record.Space))
        {
            // Without a notice, the space has still taken the writes of a handle that was open.
            var space = await Host.FollowAsync(record.Space).ConfigureAwait(false);
            if ((await space.StatusAsync(cancel).ConfigureAwait(false)).Moves.Count == 0)
                await new SpaceFollower(device, space).CopyLeftoversAsync(group, cancel).ConfigureAwait(false);
        }
        await device.DropAsync(record.Space, cancel).ConfigureAwait(false);
        await device.Attachments.FreeOfAsync(record.Space, []).WaitAsync(cancel).ConfigureAwait(false);
        await Host.WithStoreAsync(() => (record with { IsDeleted = true }).Save(Journal), cancel).ConfigureAwait(false);

        // Any request makes the group look at the record, and have the store scrubbed.
        await group.StatusAsync(cancel).ConfigureAwait(false);
        return true;
    }

    private async Task<bool> TryAsync(ContentHash space, Func<Task<bool>> work, CancellationToken end)
    {
        try
        {
            return await work().ConfigureAwait(false);
        }
        catch (Exception failure) when (!end.IsCancellationRequested)   // After any failure, the next round tries again.
        {
            if (_reported.GetValueOrDefault(space) != failure.Message) Host.LogFailure("the upgrade of a space is not finished, and is tried again", failure);
            _reported[space] = failure.Message;
            return false;
        }
    }

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1), PauseMax = TimeSpan.FromSeconds(10);
}
