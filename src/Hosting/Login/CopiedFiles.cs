using System.Collections.Concurrent;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Hosting;

/// <summary>Audience of attachments for one logged-in device: the readers of the object that has named a file first.</summary>
/// <remarks>Any writer can copy a reference into another object. That object's readers get the file only if that writer may have it.</remarks>
internal sealed class CopiedFiles(HhsNode node)
{
    private readonly LoginRecords _records = new(node.Journal);
    private readonly KeptRecords _kept = new(node.Journal);
    private readonly ConcurrentDictionary<ContentHash, long> _lookedAt = new();   // by object: its size then

    /// <summary>Whether the device gets a file now. An open question is started as a job, and the device asks again.</summary>
    public bool MayHave(ContentHash file, bool isVisited, IReadOnlySet<string> open, Action<Func<Task>> start)
    {
        if (_kept.Find(file) is not { By.Count: > 0 } record) return isVisited;
        if (SourcesOf(record).Any(id => open.Contains($"{id}"))) return true;
        foreach (var id in record.By.Where(id => open.Contains($"{id}")))
        {
            long size = node.Journal.BytesOf(id);
            if (_lookedAt.GetValueOrDefault(id) != size) start(() => LookIntoAsync(id));
            _lookedAt[id] = size;
        }
        return false;
    }

    private IEnumerable<ContentHash> SourcesOf(KeptRecord record) => record.By.Where((id, place) => place == 0 || _records.IsCopied(record.Id, id));

    private async Task LookIntoAsync(ContentHash id)
    {
        await foreach (var entry in (await node.OpenAsync(id).ConfigureAwait(false)).LogAsync().ConfigureAwait(false))
        {
            if (entry.Payload is not Literal.Map payload || !KeyId.TryParse(payload.Text(SignedPayload.Author), out var author)) continue;
            foreach (var file in Attachment.FindIn(payload).SelectMany(found => new[] { found, found.Preview }).OfType<Attachment>())
            {
                if (_kept.Find(file.Id) is { By: [var first, ..] } record && first != id && MayCopy(author, record)) _records.SetCopied(file.Id, id);
            }
        }
    }

    private bool MayCopy(KeyId author, KeptRecord record) =>
        author == node.KeyId || (_records.OwnerOf(author) is { } user && _records.RightsOf(user).IntersectBy(SourcesOf(record), right => right.Object).Any());
}
