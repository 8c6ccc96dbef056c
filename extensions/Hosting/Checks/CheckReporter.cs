using System.Text;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Tells one device that its writes are held or refused, or that they stay unsaved because of a failing check, the quota or a recovery.</summary>
/// <remarks>All work runs in the device's request queue, so two rounds of refusals never interleave.</remarks>
internal sealed class CheckReporter(DeviceLink link, LoginSession session, OpenCollections collections, DeviceCatchUp catchUp)
{
    // The reason why each collection's writes stay unsaved, and the time until which it is repeated.
    private readonly Dictionary<string, (string Why, DateTimeOffset Until)> _failures = new(StringComparer.Ordinal);

    public void Report(CheckReported report) => _ = session.EnqueueAsync(report.Name, () => report.Outcome switch
    {
        CheckOutcome.Refused => SendRefusalsAsync(report.Name, RefusalRound.FromBytes(report.Round)),
        CheckOutcome.RefusedWithMore => SendRefusalsAsync(report.Name, RefusalRound.FromBytes(report.Round) with { HasMore = true }),
        CheckOutcome.Held => link.SendAsync(new LoginMessage.Held(report.Name, ContentHash.FromDigest(report.Round))),
        CheckOutcome.Failed => SendFailureAsync(report.Name, CheckFailsFor(report.Round), link.Host.Time.GetUtcNow() + FailureLifetime),
        CheckOutcome.OverQuota => SendOverLimitAsync(ContentHash.FromDigest(report.Round), OverQuota, Midnight),
        CheckOutcome.OverMergeLimit => SendOverLimitAsync(ContentHash.FromDigest(report.Round), OverMergeLimit, link.Host.Time.GetUtcNow() + FailureLifetime),
        CheckOutcome.Paused when link.Host.Recovery.Policy.MayPauseWrites => SendFailureAsync(report.Name, RecoveryTrouble.Writes, DateTimeOffset.MaxValue),
        CheckOutcome.Paused => FetchPausedAsync(report.Name),
        CheckOutcome.Lacking => NoteLackedAsync(report.Name, report.Round),
        _ => SendSuccessAsync(report.Name),
    });

    /// <summary>Passes the device's answer about a held write to the collection.</summary>
    public void Recheck(LoginMessage.Recheck answer) => _ = session.EnqueueAsync(answer.Name, () => RecheckAsync(answer));

    /// <summary>Repeats a recent failure, because a device forgets it when the server answers its next request.</summary>
    public Task RepeatFailureAsync(string name)
    {
        // During a recovery, a waiting request has been answered with a trouble that makes the device keep its copy.
        // The check's failure must not replace that trouble.
        bool isWaiting = collections.ByName.GetValueOrDefault(name) is { IsWaiting: true };
        return !isWaiting && FindFailure(name) is { } why ? link.SendAsync(new LoginMessage.Trouble(name, why)) : Task.CompletedTask;
    }

    /// <summary>Has the writes judged that have waited for the end of a recovery.</summary>
    public async Task ResumeAsync()
    {
        if (link.Host.Recovery.Policy.HoldsCheckedWrites) return;
        string[] names = [.. _failures.Where(failure => failure.Value.Why == RecoveryTrouble.Writes).Select(failure => failure.Key)];
        foreach (string name in names.Order(StringComparer.Ordinal))
        {
            await SendSuccessAsync(name).On(link.Loop);
            await FetchPausedAsync(name).On(link.Loop);
        }
    }

    private Task NoteLackedAsync(string name, byte[] lacked)
    {
        catchUp.SetLacked(name, [.. lacked.Chunk(ContentHash.SizeBytes).Select(digest => ContentHash.FromDigest(digest))]);
        return Task.CompletedTask;
    }

    // Makes the gate fetch the writes that a recovery has paused. The list is empty, because the device has not said yet which of them may be refused.
    private Task FetchPausedAsync(string name) => RecheckAsync(new(name, []));

    private async Task RecheckAsync(LoginMessage.Recheck answer)
    {
        if (collections.ByName.GetValueOrDefault(answer.Name)?.Response.Objects is not [var id, ..]) return;
        try
        {
            var handle = await link.Host.OpenAsync(id).On(link.Loop);
            var request = new ObjectProtocol.Recheck(link.Device.Key, answer.InOrder, answer.Bounds);
            await handle.SendAsync<ObjectProtocol.Applied>(request, CancellationToken.None).On(link.Loop);
        }
        catch (HhsException)
        {
            // The collection is being moved or replaced. Its next owner fetches the entry, and asks the device again.
        }
    }

    private async Task SendRefusalsAsync(string name, RefusalRound round)
    {
        // The writes were refused because their key is retired. A new response must first tell the device whether it may replay them with a new key.
        if (round.IsKeyRetired) await session.ReopenAsync(name).On(link.Loop);
        if (!round.HasMore) link.Transport.ExpectLeaves(1);   // The refusals make the device reopen the object.
        foreach (var (index, refusal) in round.Refusals.Index())
        {
            bool hasMore = round.HasMore || index < round.Refusals.Count - 1;
            var message = new LoginMessage.Refused(name, refusal.Entry, refusal.Key, refusal.Reason, hasMore) { Detail = $"{refusal.Detail}" };
            await link.SendAsync(message).On(link.Loop);
        }
    }

    private DateTimeOffset Midnight => new(link.Host.Time.GetUtcNow().UtcDateTime.Date.AddDays(1), TimeSpan.Zero);

    private async Task SendOverLimitAsync(ContentHash objectId, string why, DateTimeOffset until)
    {
        var ids = FindAffected(objectId);
        foreach (var (name, open) in collections.ByName)
        {
            bool isAffected = open.Response.Access == Access.Write && ids.Overlaps(open.Response.Objects);
            if (isAffected) await SendFailureAsync(name, why, until).On(link.Loop);
        }
    }

    // A device knows only collections, so an attachment is reported for the collections that refer to it.
    // Those are recorded only when a download ends. Until then, all collections with files are told, because the quota stops them all.
    private HashSet<ContentHash> FindAffected(ContentHash objectId)
    {
        HashSet<ContentHash> open = [.. collections.ByName.Values.SelectMany(collection => collection.Response.Objects)];
        if (open.Contains(objectId)) return [objectId];
        if (new AttachmentRecords(link.Host.Journal).Find(objectId) is { Referrers.Count: > 0 } file) return [.. file.Referrers];
        return [.. open.Where(id => ReferenceMarkers.Has(link.Host.Journal, id))];
    }

    private Task SendFailureAsync(string name, string why, DateTimeOffset until)
    {
        bool isKnown = FindFailure(name) == why;
        _failures[name] = (why, until);
        // A known failure is not sent again here. The device repeats its request after each trouble, and gets the failure with the response.
        return isKnown ? Task.CompletedTask : RepeatFailureAsync(name);
    }

    private Task SendSuccessAsync(string name)
    {
        if (!_failures.Remove(name) || collections.ByName.GetValueOrDefault(name) is not { IsWaiting: false } open) return Task.CompletedTask;
        // The device's copy has an older generation, so the name is opened again, which also sends Moved.
        // With the response alone, the device would take the new generation, and drop its unsaved writes.
        return open.Request.Copy?.Generation < open.Generation.Number ? session.ReopenAsync(name) : link.SendAsync(open.Response);
    }

    private string? FindFailure(string name) => _failures.TryGetValue(name, out var failure) && link.Host.Time.GetUtcNow() < failure.Until ? failure.Why : null;

    // The key is empty if the check has failed before it reached an item.
    private static string CheckFailsFor(byte[] key) => key.Length == 0 ? CheckFails : $"{CheckFails}, starting with '{Encoding.UTF8.GetString(key)}'";

    private const string CheckFails = "the server cannot check your changes now: they stay on this device, and are tried again";
    private const string OverQuota = "you have reached the server's daily limit for new data: your changes stay on this device, and are saved tomorrow";
    private const string OverMergeLimit = "you have reached the server's limit for merging concurrent changes: your changes stay on this device";

    // A failure expires, because the report of a success can be lost in a cluster. A failing check is repeated about every minute.
    private static readonly TimeSpan FailureLifetime = TimeSpan.FromSeconds(90);
}
