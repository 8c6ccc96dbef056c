using Hhs.Model.Dag;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments.Storage;

/// <summary>A slow line to a relay, on a bench's clock. Transfers take turns, and the server waits half a minute for a file that it lacks.</summary>
internal sealed class PieceLine(KeeperBench bench, double secondsPerPiece)
{
    private DateTimeOffset _freeAt;
    private int _transfers;

    public int SecondsToBegin { get; init; }

    public int SecondsToSayNo { get; init; } = 30;

    /// <summary>The most transfers that ran at one time.</summary>
    public int TransfersMax { get; private set; }

    public async Task CarryAsync(IReadOnlyList<Entry>? log, CancellationToken cancel)
    {
        TransfersMax = Math.Max(TransfersMax, ++_transfers);
        try
        {
            await PassAsync(TimeSpan.FromSeconds(log is null ? SecondsToSayNo : SecondsToBegin), cancel).ConfigureAwait(false);
            for (int next = log is null ? 0 : bench.Journal.ReadIndex(log[0].Hash).Count(); next < log?.Count; next++)
            {
                var now = bench.Clock.GetUtcNow();
                _freeAt = (_freeAt > now ? _freeAt : now).AddSeconds(next == 0 ? 0 : secondsPerPiece);
                await PassAsync(_freeAt - now, cancel).ConfigureAwait(false);
                await ((IPersonHost)bench.Peer).ImportAsync(log![0].Hash, [log[next]]).ConfigureAwait(false);
            }
        }
        finally
        {
            _transfers--;
        }
    }

    private async Task PassAsync(TimeSpan time, CancellationToken cancel)
    {
        var passed = new TaskCompletionSource();
        using var cancelled = cancel.Register(() => passed.TrySetCanceled(cancel));
        using var timer = bench.Clock.CreateTimer(_ => passed.TrySetResult(), null, time, Timeout.InfiniteTimeSpan);
        await passed.Task.ConfigureAwait(false);
    }
}
