using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Waits for the files that the collections refer to and the store lacks, and names those in the report that do not arrive.</summary>
/// <remarks>
/// It compares the store with itself. So it needs no message and no record, and works for each release of a device, and after a restart.
/// The node's downloader fetches the files. Source: docs/protocol/recovery.md#the-end.
/// </remarks>
internal sealed class ReturnedFiles(ILoginHost host)
{
    private readonly AttachmentRecords _records = new(host.Journal);

    /// <summary>Completes when each file has arrived or is named. Later writes do not prolong the wait.</summary>
    public async Task WaitOrReportAsync()
    {
        var missing = await FindMissingAsync().ConfigureAwait(false);
        var (pieces, grownAt) = (0L, host.Time.GetUtcNow());
        while (missing.Count > 0 && host.Time.GetUtcNow() - grownAt < IdleTimeout)
        {
            await host.DelayAsync(PollInterval).ConfigureAwait(false);
            var begun = host.Journal.GetSummaries([.. missing.Select(each => each.File.Id).Distinct()]);
            long stored = begun.Values.Sum(summary => summary.EntryCount);
            int arrived = missing.RemoveAll(each => begun.ContainsKey(each.File.Id) && IsComplete(each.File.Id));
            if (arrived > 0 || stored != pieces) (pieces, grownAt) = (stored, host.Time.GetUtcNow());
        }
        foreach (var files in missing.GroupBy(each => each.Name, each => each.File)) Report(files.Key, [.. files]);
    }

    /// <summary>Returns true for a finding about missing files that have all arrived since.</summary>
    public bool HaveArrived(RecoveryFinding finding) => finding is { Kind: RecoveryFindingKind.FilesMissing, Contents: { } lines }
        && lines.Split('\n').All(line => ContentHash.TryParse(line.Split(' ')[0], out var file) && IsComplete(file));

    private bool IsComplete(ContentHash file) => _records.Find(file) is { IsComplete: true };

    private async Task<List<(string Name, Attachment File)>> FindMissingAsync()
    {
        var missing = new List<(string, Attachment)>();
        var withFiles = ReferenceMarkers.MarkedObjects(host.Journal).ToHashSet();
        if (withFiles.Count == 0) return missing;
        var complete = _records.All().Where(record => record.IsComplete).Select(record => record.Id).ToHashSet();
        foreach (var (name, id) in new LocalNames(host.Journal).All.Where(each => withFiles.Contains(each.Id) && host.RegistrationOf(each.Name) is not null))
        {
            var files = await ReadFilesAsync(name, id).ConfigureAwait(false);
            missing.AddRange(files.Where(file => file.Size > 0 && !complete.Contains(file.Id)).DistinctBy(file => file.Id).Select(file => (name, file)));
        }
        return missing;
    }

    private async Task<IEnumerable<Attachment>> ReadFilesAsync(string name, ContentHash id)
    {
        try
        {
            var handle = await host.OpenAsync(id).ConfigureAwait(false);
            var found = await handle.AskAsync<NamingMessages.Naming>(new NamingMessages.GetNamed(null, [], InFull: true)).ConfigureAwait(false);
            return found.References.SelectMany(Attachment.FindIn);
        }
        catch (HhsException failure)
        {
            // One broken collection must not keep the recovery running. A frozen one is being erased.
            if (!FrozenObjects.Contains(host.Journal, id))
                host.Recovery.Report(RecoveryFindingKind.Other, name, $"The server cannot check whether it has all files ({failure.Why.Code}).");
            return [];
        }
    }

    // A collection gets one finding, because a writer can invent any number of references.
    private void Report(string name, List<Attachment> files)
    {
        var lines = files.Select(file => $"{file.Id} {file.SafeName}").Order(StringComparer.Ordinal).Take(ListedMax);
        if (files.Count > ListedMax) lines = lines.Append($"and {files.Count - ListedMax} more");
        string description = $"The server lacks files that the collection refers to, and no device is sending them: {files.Count}";
        host.Recovery.Report(RecoveryFindingKind.FilesMissing, name, description, string.Join('\n', lines));
    }

    public const int ListedMax = 100;
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
}
