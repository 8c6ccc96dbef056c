using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Replicas;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Gets the saved writes that a restore has lost from a device's copy, before the server lets the device delete that copy.</summary>
/// <remarks>
/// Only a device with a mark that the store lacks is asked, because no other device can have such writes.
/// The writes are listed for the operator and never applied, so a modified client gains nothing by a false list.
/// Source: docs/protocol/recovery.md#lost-writes.
/// </remarks>
internal sealed partial class LostWriteCollector(DeviceLink link, SocketRecovery recovery, DeviceQuestions questions)
{
    private readonly FormerGenerations _former = new(link.Host.Journal);
    private readonly HashSet<(string Name, long Generation)> _collected = [];
    private int _voidedCount;

    /// <summary>Lists the lost writes of a copy that is about to be erased, moved or left without access. It does nothing for a copy that syncs.</summary>
    /// <param name="request">The device's request.</param>
    /// <param name="allowed">The user's access.</param>
    /// <param name="isErasing">True if the copy must go even if the report is full.</param>
    /// <exception cref="HhsException">The device does not reply, or the report is full.</exception>
    public async Task CollectAsync(LoginMessage.Open request, Access allowed, bool isErasing)
    {
        string name = request.Name;
        if (!recovery.IsComparing || request.Copy is not { Generation: var generation } || link.Host.RegistrationOf(name) is null) return;
        if (_collected.Contains((name, generation))) return;
        var found = await link.Host.FindAsync(name).On(link.Loop);
        var fate = found.Generation.FateOf(generation);
        if (fate == CopyFate.Current && allowed != Access.None) return;

        // A device that moves to a new generation replays its own lost writes, so it need not list them.
        // That holds only without a check, because a check can refuse the replay of a saved write.
        bool replaysOwn = fate == CopyFate.Moved && allowed == Access.Write && link.Host.RegistrationOf(name) is { IsChecked: false };
        bool isSettled = generation < _former.SettledOf(name) && !IsLostBranch(name, generation, fate);
        var question = (isSettled, fate) switch
        {
            (false, _) => await QuestionForAsync(name, generation, fate).On(link.Loop),
            (true, CopyFate.Moved) when !replaysOwn => QuestionForOwn(request, generation),
            (true, CopyFate.Gone) => QuestionForLate(name, generation, found.Generation.Origin),
            _ => null,
        };
        if (question is null) return;
        var reply = await questions.AskForWritesAsync(replaysOwn ? question with { Authors = ListedAuthors.Others } : question).On(link.Loop);
        List<ListedWrite> listed = [.. reply.SelectMany(part => part.Writes)];
        var lost = found.Id is { } id && question.Heads.Count == 0 ? WithoutKnown(listed, id, isSameObject: fate == CopyFate.Current) : listed;
        bool isStored = Report(name, lost, ReasonFor(fate));
        // The newest writes come first. So a list that was cut off after it had reached known writes is complete.
        if (reply is [.., { Kind: LostWritesKind.Incomplete }] && lost.LastOrDefault() == listed.LastOrDefault())
        {
            string description = $"Saved writes may be lost without being listed, because {ReasonFor(fate)}.";
            link.Host.Recovery.Report(RecoveryFindingKind.WriteNotApplied, name, description, listedBy: UserId);
        }
        bool isWholeCopy = !isSettled && fate == CopyFate.Moved && question.Heads.Count == 0 && reply is [.., { Kind: LostWritesKind.Complete }];
        if (isWholeCopy && found.Id is { } present) ReportAbsentItems(name, listed, present);
        if (!isStored && !isErasing) throw HhsException.Invalid("the server was restored, and its report has no room for this copy: tell its operator");
        _collected.Add((name, generation));
    }

    /// <summary>Reports the saved writes of an open collection that no longer count, which the device lists unasked.</summary>
    public void OnVoided(LoginMessage.LostWrites part, LoginSession session)
    {
        if (!recovery.IsComparing || _voidedCount++ >= LoginMessage.LostWrites.CountMax) return;
        session.Enqueue(part.Name, () => Report(part.Name, part.Writes, "the author's right had ended"));
    }

    private string? UserId => link.UserId;

    // The generation that has come back descends from another one, so it never had this generation's writes.
    private bool IsLostBranch(string name, long generation, CopyFate fate) => fate == CopyFate.Moved && _former.IsLostBranch(name, generation);

    // A server that was restored twice can have saved writes in a generation that was forgotten before. Each writer's last entries tell those apart.
    private LoginMessage.ListWrites QuestionForOwn(LoginMessage.Open request, long generation)
    {
        var heads = new GenerationStore(link.Host.Journal).LastEntriesOf(request.Name, generation, request.WritersOf(link.PublicKey!));
        return new(request.Name, generation, heads) { Authors = ListedAuthors.Own, NeedsAllHeads = true };
    }

    // It can also have saved writes in a collection that was deleted before. Older writes are erased, and must not reach the report.
    private static LoginMessage.ListWrites QuestionForLate(string name, long generation, long deletedAt) =>
        new(name, generation, Position.Empty) { NeedsAllHeads = true, Since = deletedAt + 1 };

    // After a deletion, the device must be sure that the server lacked a write. Otherwise the report could keep data that the operator has erased.
    private async Task<LoginMessage.ListWrites?> QuestionForAsync(string name, long generation, CopyFate fate)
    {
        var everything = new LoginMessage.ListWrites(name, generation, Position.Empty);
        if (fate == CopyFate.Current) return everything;
        if (_former.LandmarksOf(name, generation) is { } landmarks) return everything with { Heads = landmarks, NeedsAllHeads = fate == CopyFate.Gone };

        // The store has never had this generation, or an earlier release has dropped it.
        var record = generation == 0 ? null : await questions.AskForRecordAsync(name, generation).On(link.Loop);
        if (fate != CopyFate.Gone) return record is null ? null : everything;
        bool hasErasedItems = (generation > 0 && record is null) || _former.LandmarksOf(name, record?.State.Origin ?? 0) is not null;
        return hasErasedItems ? everything with { Heads = Position.Of(GenerationStore.HashOf(name)), NeedsAllHeads = true } : everything;
    }

    // Another generation shares no entries with the server's, so its items are compared instead.
    private List<ListedWrite> WithoutKnown(List<ListedWrite> writes, ContentHash id, bool isSameObject)
    {
        if (writes.Count == 0 || !new StoredObjectLoader(link.Host.Journal).TryGet(id, out var present)) return writes;
        if (isSameObject)
        {
            // An entry that has arrived after the end of its author's right is stored, but does not count.
            var isIgnored = WriteListing.RulesFor(present).FindIgnored(present);
            return writes.FindAll(write => !present.Scope.Log.TryIndex(write.Entry, out int entry) || isIgnored(entry));
        }
        var counts = WriteListing.ItemsOf(present).CountBy(item => item).ToDictionary();
        return writes.FindAll(write => !TryTake((write.Key, write.Json)));

        bool TryTake((string, string) item) => counts.GetValueOrDefault(item) > 0 && counts[item]-- > 0;
    }

    // The device lists only the writes that its copy shows, and a forgetting leaves no trace of an earlier removal.
    // So the report names the items that the server has and the device's list lacks: the restore may have brought removed items back.
    private void ReportAbsentItems(string name, List<ListedWrite> listed, ContentHash id)
    {
        if (!new StoredObjectLoader(link.Host.Journal).TryGet(id, out var present)) return;
        var keys = WriteListing.ItemsOf(present).Select(item => item.Key).Where(key => key.Length > 0);
        LostWriteFindings.ReportAbsent(link.Host.Recovery, name, [.. keys.Except(listed.Select(write => write.Key))], UserId);
    }

    private bool Report(string name, IReadOnlyList<ListedWrite> writes, string reason)
    {
        if (writes.Count > 0) LogListed(link.Host.Log, UserId, writes.Count, name);
        return LostWriteFindings.Report(link.Host.Recovery, name, writes, reason, UserId);
    }

    private static string ReasonFor(CopyFate fate) => fate switch
    {
        CopyFate.Gone => "the collection was deleted before the device returned",
        CopyFate.Moved => "the history was forgotten before the device returned. An author's own device repeats its writes if it returns too",
        _ => "the device's user has no access any more",
    };

    [LoggerMessage(60, LogLevel.Information, "A device of the user '{UserId}' has listed {Count} lost writes of '{Name}' for the recovery's report")]
    private static partial void LogListed(ILogger log, string? userId, int count, string name);
}
