using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Node.Commands.Spaces;
using Hhs.Protocols.Relay;
using Hhs.Protocols.Sync;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Reads the state of <c>hhs sealer</c>: its role, and the reason if its work does not get done.</summary>
internal sealed class SealerMonitor(HhsNode node, ObjectHandle space)
{
    private readonly SealerDuties _duties = new();
    private readonly Stopwatch _clock = new();

    /// <summary>Reads until the sealer has shown that it works, or has a trouble. That takes up to <see cref="SealerDuties.OverdueAfter"/>.</summary>
    public async Task<SealerState> ReadSettledAsync(CancellationToken cancel)
    {
        for (; ; await Task.Delay(PollInterval, cancel))
        {
            var state = await ReadAsync(cancel);
            if (state.Trouble is not null || _duties.WereAllDone) return state;
        }
    }

    public async Task<SealerState> ReadAsync(CancellationToken cancel)
    {
        var status = await space.StatusAsync(cancel);
        var sealer = status.Access >= MemberAccess.Write ? await space.SealerAsync(cancel) : null;
        var progress = await space.ProgressAsync(cancel);
        var state = new SealerState(PhaseOf(sealer), node.KeyId, progress.Peers > 0) { Unsealed = sealer?.Unsealed ?? 0 };

        _clock.Start();
        var now = _clock.Elapsed;
        if (sealer is { IsThisDevice: true }) _duties.Record(status, sealer, progress, now);
        else _duties.RecordIdle(now);

        if (await FindStoreTroubleAsync(node, cancel) is { } trouble) return state with { Trouble = trouble };
        return state with
        {
            Trouble = _duties.FindOverdue(now) switch
            {
                SealerDuty.Connect => new(ExitCode.Network, await WhyNoRoomAsync(cancel) ?? "the members' changes cannot reach this device"),
                SealerDuty.Decrypt => new(ExitCode.Failed, "some changes wait for a key: a manager or their author must open the app"),
                SealerDuty.Seal => new(ExitCode.Failed, await WhyNoSealAsync(sealer!, progress)),
                SealerDuty.Deliver => new(ExitCode.Network, await WhyNoRoomAsync(cancel) ?? "no peer stores this device's entries: check the relay's disk"),
                _ => null,
            },
        };
    }

    /// <summary>Returns the trouble of a store that takes no writes, or null if it works.</summary>
    public static async Task<SealerTrouble?> FindStoreTroubleAsync(HhsNode node, CancellationToken cancel) =>
        await node.WhyNotReadyAsync(cancel) is { } why ? new(ExitCode.Store, why) : null;

    // It records an appointment, to tell a replaced sealer from a new one after a restart.
    private SealerPhase PhaseOf(SealerStatus? sealer)
    {
        if (sealer is null) return SealerPhase.Removed;
        string key = StoreKeys.WasSealer + space.Id;
        bool wasSealer = node.Journal.TryGetSetting(key, out _);
        if (!sealer.IsThisDevice) return wasSealer ? SealerPhase.Replaced : SealerPhase.Waiting;
        if (!wasSealer) node.Journal.PutSetting(key, ReadOnlyMemory<byte>.Empty);
        return SealerPhase.Sealing;
    }

    private async Task<string?> WhyNoRoomAsync(CancellationToken cancel)
    {
        var refusals = (await node.Peers.ListAsync(cancel)).SelectMany(peer => peer.NoRoomFor);
        return refusals.FirstOrDefault(refused => refused.Id == space.Id) is { } refusal ? $"the relay has no room: {refusal.Limit.Reason()}" : null;
    }

    private async Task<string> WhyNoSealAsync(SealerStatus sealer, SyncProgress progress)
    {
        if (!sealer.MayWrite) return Sealing.SealerIsGone($"{sealer.Device}", space.Id);
        if (await SealContradiction.FindAsync(space) is { } contradiction) return contradiction.Text;
        return progress.IsSynced ? "changes have arrived, but no seal follows: read the sealer's log" : "it seals only after its sync has finished";
    }

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
}
