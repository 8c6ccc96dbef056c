using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// Replaces private objects with copies after a change of the recovery phrase. The new phrase owns the copies, and the old phrase cannot decrypt them.
/// </summary>
/// <param name="host">The node or browser tab, which already belongs to the new phrase.</param>
/// <param name="home">The new home object.</param>
/// <param name="pending">The phrase change that is in progress.</param>
/// <param name="former">The user key ids of earlier phrases.</param>
/// <param name="shouldAddMember">Decides whether a member is added to a copy.</param>
internal sealed class ObjectMover(
    IPersonHost host, PersonHome home, PendingPhrase pending, IReadOnlySet<string> former, Func<ObjectMember, HomeObject, bool> shouldAddMember)
{
    private readonly HomeFetch _fetch = home.Fetch;

    /// <summary>
    /// Deletes the copy that was being written when the process crashed, if it is incomplete.
    /// A copy is entered in <paramref name="record"/> (the user's list of objects) only when it is complete, so a copy without such an
    /// entry is deleted.
    /// </summary>
    public async Task DropIncompleteAsync(HomeRecord record)
    {
        if (pending.Copying is not { } copy || !_fetch.IsStored(copy)) return;
        if (!record.Of(HomeMove.Kind).Any(field => HomeMove.Read(field.Value)?.To == copy)) await host.DropAsync(copy).ConfigureAwait(false);
    }

    /// <summary>Replaces an object with a copy that the new recovery phrase owns, or finishes such a replacement after an interruption.</summary>
    /// <param name="old">The object.</param>
    /// <param name="before">The outcome to report if the object cannot be replaced.</param>
    /// <param name="move">The record of a copy that was already made, or null to make the copy now.</param>
    public async Task<NewWordsOutcome> MoveAsync(ObjectHandle old, NewWordsOutcome before, HomeMove? move)
    {
        try
        {
            move ??= await CopyAsync(old).ConfigureAwait(false);
        }
        catch (HhsException refused) when (OwnDevices.IsFinal(refused.Why))
        {
            return before with { Problem = $"It has not moved: {refused.Why.Detail}. Write nothing secret into it any more." };
        }
        if (!_fetch.IsStored(move.To)) return before with { Problem = $"It has moved to {move.To}, which no connected peer has." };
        await _fetch.TransferNamesAsync(old.Id, move.To).ConfigureAwait(false);
        var copy = await host.FollowAsync(move.To).ConfigureAwait(false);
        var leftOut = await AddMembersAsync(old, move.At, copy).ConfigureAwait(false);
        await MakeReadOnlyAsync(old, move.To).ConfigureAwait(false);

        var members = await copy.MembersAsync().ConfigureAwait(false);
        return new(old.Id, _fetch.WithLocalName(move.To).Name)
        {
            NewWordsOpen = members.Any(one => one.Person == pending.Person),
            OldWordsOpen = members.Any(one => former.Contains(one.Person.ToString())),
            MovedTo = move.To,
            LeftOut = leftOut,
            LateChanges = await move.CountLateChangesAsync(old).ConfigureAwait(false),
            Problem = await FindProblemAsync(old, move.To, members).ConfigureAwait(false),
        };
    }

    /// <summary>Copies the contents of an object into a new private object, whose only member is this device's user.</summary>
    /// <param name="host">The node or browser tab.</param>
    /// <param name="old">The object.</param>
    /// <param name="onBegin">Receives the copy's id before anything is stored.</param>
    public static async Task<ObjectHandle> CopyContentsAsync(IPersonHost host, ObjectHandle old, Action<ContentHash>? onBegin = null)
    {
        ActiveUndoStep.SuppressRecording();
        var contents = await old.AskAsync<ObjectCopy>(new ObjectCopy.GetWithOldSpellings()).ConfigureAwait(false);
        var create = Entry.Make(new DeviceUser(host.Journal, host.Identity).Seal(contents.Create), Position.Empty);
        onBegin?.Invoke(create.Hash);
        await host.ImportAsync(create.Hash, [create]).ConfigureAwait(false);
        var copy = await host.FollowAsync(create.Hash).ConfigureAwait(false);
        try
        {
            foreach (var batch in contents.Operations.Chunk(BatchSize)) await copy.ApplyAllAsync(batch).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation)
        {
            await host.DropAsync(copy.Id).ConfigureAwait(false);
            throw;
        }
        return copy;
    }

    private async Task<HomeMove> CopyAsync(ObjectHandle old)
    {
        ActiveUndoStep.SuppressRecording();
        // Read the version before the contents. A change that arrives between the two reads is then reported to the user as possibly
        // missing from the copy. In the opposite order, it would be lost unnoticed.
        var at = (await old.StatusAsync().ConfigureAwait(false)).Frontier;
        var copy = await CopyContentsAsync(host, old, id =>
        {
            (pending with { Copying = id }).Save(host.Journal);
            new StoredInviters(host.Journal).Copy(old.Id, id);
        }).ConfigureAwait(false);
        var move = new HomeMove(copy.Id, at);
        await home.WriteAsync([move.FieldFor(old.Id)]).ConfigureAwait(false);
        return move;
    }

    private async Task<string?> FindProblemAsync(ObjectHandle old, ContentHash copy, IReadOnlyList<ObjectMember> added)
    {
        var notices = (await old.StatusAsync().ConfigureAwait(false)).Moves.Where(note => note.To == copy).ToArray();
        if (notices.Length == 0) return "The move is not noted in the old object, since this device does not belong to an owner. Tell its members yourself.";
        // A thief can list any member as an earlier phrase. The proof is a card for this device, or for the one that has moved the object.
        var devices = new MemberKeys(host.Journal, host.Identity).Ids.Concat(notices.Select(note => note.Device)).ToHashSet();
        var cards = (await PrivateLog.ReadAsync(old).ConfigureAwait(false)).Cards.Where(card => devices.Contains(card.Device.KeyId));
        var proven = cards.Select(card => card.Person.KeyId).Append(pending.From);
        var absent = (await old.MembersAsync().ConfigureAwait(false)).Select(one => one.Person).Except(added.Select(one => one.Person));
        KeyId[] doubtful = [.. absent.Except(proven).Where(person => former.Contains(person.ToString()))];
        if (doubtful.Length == 0) return null;
        return $"Left out as your earlier recovery phrases: {string.Join(", ", doubtful)}. If one of these is another person, invite that person again.";
    }

    // Adds the approved members to the copy, and returns the members who were left out.
    private async Task<IReadOnlyList<KeyId>> AddMembersAsync(ObjectHandle old, Position at, ObjectHandle copy)
    {
        var members = (await old.AskAsync<MemberList>(new MemberMessages.GetMembers(), at).ConfigureAwait(false)).Persons.Select(ObjectMember.Of)
            .Where(one => one.Person != pending.Person && !former.Contains(one.Person.ToString())).ToArray();
        if (members.Length == 0) return [];
        // A device can have been revoked since that version, or only in another object.
        var revoked = new KnownRevocations(host.Journal).All().Select(one => (one.Person.KeyId, one.Device));
        var log = await PrivateLog.ReadAsync(old).ConfigureAwait(false);
        Card[] cards = [.. log.Cards.ExceptBy(revoked, card => (card.Person.KeyId, card.Device.KeyId.ToString()))];
        // Find the people who were ever added to the copy, and skip them below.
        // Otherwise repeating this step would bring back a member who was removed from the copy.
        var decided = (await PrivateLog.ReadAsync(copy).ConfigureAwait(false)).Cards.Select(card => card.Person.KeyId).ToHashSet();
        // A member who is removed or shut out by now stays out, until a manager has added her to the old object again.
        var present = (await old.MembersAsync().ConfigureAwait(false)).Where(one => !one.IsShutOut).Select(one => one.Person).ToHashSet();
        var candidates = members.Where(one => !decided.Contains(one.Person) && present.Contains(one.Person));
        foreach (var member in candidates.Where(one => shouldAddMember(one, _fetch.WithLocalName(copy.Id))))
        {
            Card[] own = [.. cards.Where(card => card.Person.KeyId == member.Person)];
            var devices = own.IntersectBy(member.Devices, card => card.Device.KeyId);
            var gives = new AccessChange.GrantRight(member.Person.ToString(), member.Right == MemberRight.Own ? Right.Manage : (Right)member.Right);
            var add = new MemberMessages.Decide([gives, .. devices.Select(card => new AccessChange.AddDevice(card))]);
            // A member's list of devices omits her paper device, which her recovery needs.
            var marked = log.PaperCards.Where(card => card.Person.KeyId == member.Person).Select(card => card.Device.KeyId);
            var paper = own.IntersectBy(marked.Except(member.Devices), card => card.Device.KeyId).FirstOrDefault();
            await OwnDevices.TryApplyAsync(copy, paper is null ? add : new MoveMessages.AddWithPaper(add.All, paper)).ConfigureAwait(false);
        }
        var added = (await copy.MembersAsync().ConfigureAwait(false)).Select(one => one.Person);
        return members.Select(one => one.Person).Except(added).Except(decided).ToArray();
    }

    // Makes the old object read-only, so that nobody writes new data that the old recovery phrase could decrypt.
    // If this device lacks the permission for that, the refusals are ignored.
    private static async Task MakeReadOnlyAsync(ObjectHandle old, ContentHash copy)
    {
        await OwnDevices.TryApplyAsync(old, new MoveMessages.Move(copy)).ConfigureAwait(false);
        var closings = (await old.LinksAsync().ConfigureAwait(false)).Select(link => (AccessChange)new AccessChange.Closes(link.Link.ToString()));
        var members = await old.MembersAsync().ConfigureAwait(false);
        // Demote the writers and the managers in two separate entries. Only an owner may demote managers.
        // If this device does not belong to an owner, a combined entry would be refused as a whole.
        await DecideAsync([.. closings, .. RightRemovals(MemberRight.Write)]).ConfigureAwait(false);
        await DecideAsync([.. RightRemovals(MemberRight.Manage)]).ConfigureAwait(false);

        IEnumerable<AccessChange> RightRemovals(MemberRight right) =>
            members.Where(one => one.Right == right).Select(one => new AccessChange.Takes(one.Person.ToString(), Right.Write));

        Task DecideAsync(AccessChange[] changes) =>
            changes.Length == 0 ? Task.CompletedTask : OwnDevices.TryApplyAsync(old, new MemberMessages.Decide(changes));
    }

    private const int BatchSize = 1_000;
}
