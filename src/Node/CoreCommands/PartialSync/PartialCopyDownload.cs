using System.Diagnostics;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Downloads a partial copy for <c>hhs join</c>. A partial copy starts from a snapshot that a trusted key has signed.
/// While waiting for one, this class warns if only an untrusted peer has one.
/// </summary>
internal sealed class PartialCopyDownload(HhsNode node, ContentHash id, PartTerms terms, bool json)
{
    private readonly Stopwatch _sinceCheck = Stopwatch.StartNew();
    private bool _hasWarned;

    /// <summary>Downloads and opens the partial copy. Fails when the node's own timeout for the download expires.</summary>
    public Task<ObjectHandle> DownloadAsync(CancellationToken cancel) =>
        terms.ThenWhole ? node.Parts.OpenByStateAsync(id, terms.Trusted, cancel) : node.Parts.TakeAsync(id, terms.Selections, terms.Trusted, cancel);

    /// <summary>
    /// Warns if the download is waiting because the available snapshot is signed by an untrusted key. It warns only once, and checks at most once a second.
    /// </summary>
    public async Task WarnIfUntrustedAsync()
    {
        if (_hasWarned || _sinceCheck.Elapsed < CheckInterval) return;
        _sinceCheck.Restart();
        if (await MissingReasonAsync() is not { IsDoubted: true } untrusted) return;
        _hasWarned = true;
        Failure.Warn(Console.Error, json, untrusted.Why);
    }

    /// <summary>Returns the error that explains why the partial copy has not arrived, or null if no peer is known to have the object.</summary>
    public async Task<CommandException?> FailureAsync() =>
        await MissingReasonAsync() is { IsFound: true } why ? new(ExitCode.Failed, $"the partial copy of {id} was not downloaded: {why.Why}") : null;

    /// <summary>
    /// Cleans up after a failed join. If no data has arrived, it removes the stored request for the partial copy, so that the node stops
    /// asking for it. A partial copy that already has data is kept.
    /// </summary>
    public async Task EndAsync()
    {
        if (new StoredPart(node.Journal, id) is { Terms: not null, Head: null }) await node.Parts.DropAsync(id, CancellationToken.None);
    }

    private async Task<PartActor.Trouble?> MissingReasonAsync()
    {
        try
        {
            return await node.Parts.PartStatusAsync(id);
        }
        catch (HhsException)   // The download has not begun, or has already ended.
        {
            return null;
        }
    }

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
}
