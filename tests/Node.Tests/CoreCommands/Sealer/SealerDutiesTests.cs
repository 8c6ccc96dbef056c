using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Node.Commands.Nodes;
using Hhs.Protocols.Sync;

namespace Hhs.Node.Tests.Commands.Spaces;

public sealed class SealerDutiesTests
{
    private static readonly ObjectProtocol.Status Space = new(default, "", Entries: 100, default!);
    private static readonly SealerStatus Sealer = new(default, default, IsThisDevice: true, MayWrite: true, Unsealed: 0);
    private static readonly SyncProgress Synced = new(Peers: 1, 0, 0, 0, IsUnderWay: false);

    [Fact]
    public void Each_duty_is_overdue_after_ten_seconds_without_a_result()
    {
        Assert.Null(OverdueAfter(_ => (Space, Sealer, Synced)));
        Assert.Equal(SealerDuty.Connect, OverdueAfter(_ => (Space, Sealer with { Unsealed = 1 }, Synced with { Peers = 0 })));
        Assert.Equal(SealerDuty.Decrypt, OverdueAfter(_ => (Space with { WaitingForKey = 1 }, Sealer, Synced)));
        Assert.Equal(SealerDuty.Seal, OverdueAfter(_ => (Space, Sealer with { MayWrite = false }, Synced)));
        Assert.Equal(SealerDuty.Seal, OverdueAfter(second => (Space with { Entries = 100 + second }, Sealer with { Unsealed = 1 + second }, Synced)));
        Assert.Equal(SealerDuty.Deliver, OverdueAfter(_ => (Space, Sealer, Synced with { Untaken = 1 })));
    }

    [Fact]
    public void A_busy_sealer_whose_backlog_is_never_empty_is_not_overdue() =>
        Assert.Null(OverdueAfter(second => (Space with { Entries = 100 + (5 * second) }, Sealer with { Unsealed = 4 }, Synced)));

    private static SealerDuty? OverdueAfter(Func<int, (ObjectProtocol.Status, SealerStatus, SyncProgress)> read)
    {
        var duties = new SealerDuties();
        for (int second = 0; second < SealerDuties.OverdueAfter.TotalSeconds; second++)
        {
            var (status, sealer, progress) = read(second);
            duties.Record(status, sealer, progress, TimeSpan.FromSeconds(second));
            Assert.Null(duties.FindOverdue(TimeSpan.FromSeconds(second)));
        }
        var overdue = duties.FindOverdue(SealerDuties.OverdueAfter);
        Assert.Equal(overdue is null, duties.WereAllDone);
        return overdue;
    }
}
