using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>
/// Switches the user to a new recovery phrase, and gives that phrase access to all objects.
/// If the old phrase was stolen, each object is also replaced by a copy that the new phrase owns.
/// </summary>
/// <remarks>
/// The copies are needed because an owner cannot be removed from an object, so the old phrase can decrypt the old objects forever.
/// If two devices copy an object
/// at the same time, they create two copies. Each step first checks the current state, so the change can be repeated after a crash or on another device.
/// Source: docs/peer-to-peer/recovery.md.
/// </remarks>
/// <param name="host">The node or browser tab.</param>
/// <param name="home">The home object on that host.</param>
internal sealed class PhraseChange(IPersonHost host, PersonHome home)
{
    private readonly DeviceUser _own = new(host.Journal, host.Identity);
    private readonly OwnDevices _devices = new(host, home);
    private readonly MemberKeys _keys = new(host.Journal, host.Identity);

    /// <summary>Receives the progress of each fetch.</summary>
    public Action<HomeFetch.ObjectFetchProgress>? OnProgress { get; init; }

    /// <summary>Receives each object's outcome as soon as that object is done.</summary>
    public Action<NewWordsOutcome>? OnObjectDone { get; init; }

    /// <summary>
    /// Decides whether a member of an old object is also added to the copy that replaces it.
    /// Members are not copied automatically, because a thief with the old recovery phrase may have added anybody.
    /// </summary>
    public Func<ObjectMember, HomeObject, bool> ShouldAddMember { get; init; } = (_, _) => false;

    /// <summary>
    /// Returns the announcements by the user's devices that they have switched to a new recovery phrase.
    /// They cannot be fully trusted, because a thief with the old phrase can also write one.
    /// </summary>
    public async Task<IReadOnlyList<Announced>> AnnouncedAsync()
    {
        var record = await home.ReadAsync().ConfigureAwait(false);
        var found = new List<Announced>();
        foreach (var field in record.Of(Phrase).Where(record.IsTrusted))
        {
            if (KeyId.TryParse(field.Value.Text("person"), out var person))
                found.Add(new(person, record.Names.DisplayName(field.Device), field.Value.Has("moved")));
        }
        return [.. found.DistinctBy(one => one.Person)];
    }

    /// <summary>Switches this device to a new recovery phrase, and gives that phrase access to the user's objects.</summary>
    /// <param name="words">The key of the new phrase.</param>
    /// <param name="move">Whether to move the user's objects to copies that the old phrase cannot decrypt.</param>
    /// <param name="cancel">Cancels the operation between two objects.</param>
    /// <exception cref="HhsException">The phrase is not new.</exception>
    public async Task<IReadOnlyList<NewWordsOutcome>> RunAsync(SecretKey words, bool move, CancellationToken cancel = default)
    {
        var fetch = new HomeFetch(host, home) { OnProgress = OnProgress };
        await fetch.CatchUpAsync().ConfigureAwait(false);
        var pending = await BeginAsync(words, move).ConfigureAwait(false);
        var old = await home.ReadAsync(pending.FromHome).ConfigureAwait(false);
        var record = await ChangeHomeAsync(words, pending, old).ConfigureAwait(false);

        var named = record.Objects.Concat(old.Objects).Where(one => one.IsTrusted).DistinctBy(one => one.Id);
        var outcomes = new List<NewWordsOutcome>();
        var missing = await fetch.FetchAsync(named).ConfigureAwait(false);
        foreach (var one in missing) Report(new(one.Id, one.Name) { Problem = NoPeerMessage });
        foreach (var one in old.Objects.Where(one => !one.IsTrusted && !fetch.IsStored(one.Id)))
            Report(new(one.Id, one.Name) { Problem = $"It was not fetched: {OwnDevices.UntrustedRejection(one.Id).Detail}. Then repeat this." });
        await fetch.NameAllAsync(record).ConfigureAwait(false);
        var former = record.Of(Former).Where(record.IsTrusted).Select(field => field.Key).ToHashSet();
        await fetch.NameSuspectsAsync(old.Objects, IsSafeAsync).ConfigureAwait(false);

        var person = new MemberSecret(words);
        var paper = Card.Create(person, PaperDevice.Of(person));
        var mover = new ObjectMover(host, home, pending, former, ShouldAddMember);
        await mover.DropIncompleteAsync(record).ConfigureAwait(false);
        foreach (var id in home.Objects)
        {
            cancel.ThrowIfCancellationRequested();
            var obj = await host.FollowAsync(id).ConfigureAwait(false);
            if (StoredGroups.IsGroup(host.Journal, id))
            {
                if (await GroupOutcomeAsync(obj, fetch.WithLocalName(id), words.KeyId, former).ConfigureAwait(false) is { } unchanged) Report(unchanged);
                continue;
            }
            await AddPhraseAsync(obj, paper).ConfigureAwait(false);
            await _devices.JoinAsync(id, person).ConfigureAwait(false);
            var members = await obj.MembersAsync().ConfigureAwait(false);
            if (members.Any(one => one.Person == words.KeyId && one.Right == MemberRight.Own)) continue;
            bool isOwn = members.Any(IsFormerOwner);
            var outcome = OutcomeOf(fetch.WithLocalName(id), members, paper, former, pending.Moves);
            if (isOwn && pending.Moves) Report(await mover.MoveAsync(obj, outcome, record.MoveOf(id)).ConfigureAwait(false));
            else if (isOwn || outcome.OldWordsOpen || outcome.NewWordsOpen) Report(outcome);
        }
        await home.UpdateAsync().ConfigureAwait(false);
        if (missing.Count == 0) PendingPhrase.Delete(host.Journal);
        return outcomes;

        bool IsFormerOwner(ObjectMember member) => member.Right == MemberRight.Own && former.Contains(member.Person.ToString());

        // A thief with the old phrase can have listed any object. Those of the user are replaced by copies, which the thief cannot read.
        async Task<bool> IsSafeAsync(ObjectHandle obj) =>
            !pending.Moves || (await obj.MembersAsync(cancel).ConfigureAwait(false)).Any(IsFormerOwner);

        void Report(NewWordsOutcome outcome)
        {
            outcomes.Add(outcome);
            OnObjectDone?.Invoke(outcome);
        }
    }

    private async Task<PendingPhrase> BeginAsync(SecretKey words, bool move)
    {
        var currentUser = _own.GetOrCreate().Card.Person.KeyId;
        var record = await home.ReadAsync().ConfigureAwait(false);
        if (await IsEarlierAsync(words.KeyId.ToString()).ConfigureAwait(false))
            throw HhsException.Invalid("this is an earlier recovery phrase of yours, not a new one");
        var pending = PendingPhrase.Load(host.Journal);
        if (pending?.Person != words.KeyId)
        {
            // Refuse the current phrase as the new one, unless the user has changed phrases before.
            // In that case this call may be continuing a change that was started earlier, or on another device.
            if (currentUser == words.KeyId && !record.Of(Former).Any())
                throw HhsException.Invalid("this is the recovery phrase that you have had so far, not a new one");
            pending = new(words.KeyId, currentUser, currentUser == words.KeyId ? null : home.Id, move) { Copying = pending?.Copying };
        }
        pending = pending with { Moves = pending.Moves || move };
        pending.Save(host.Journal);
        return pending;
    }

    // A thief with the old phrase can list the new one as an earlier one. So an announcement outweighs the word of another device.
    private async Task<bool> IsEarlierAsync(string person)
    {
        var history = await home.ReadHistoryAsync(home.Id).ConfigureAwait(false);
        bool isAnnounced = history.Of(Phrase).Any(field => field.Value.Text("person") == person);
        return history.Of(Former).Any(field => field.Key == person && (_keys.Has(field.Device) || !isAnnounced));
    }

    // Switches to the new phrase's home object.
    // It copies the trustworthy fields from the old home object, and returns the contents of the new one.
    private async Task<HomeRecord> ChangeHomeAsync(SecretKey words, PendingPhrase pending, HomeRecord old)
    {
        // Ask the peers for the new recovery phrase's home object, because another device may have
        // created it already. Such a device normally announces the new phrase, and then the wait is longer.
        // Ask even without an announcement. A device cannot announce if a thief has revoked it, and an announcement can be missed if the
        // phrase was changed twice.
        bool isAnnounced = old.Of(Phrase).Any(field => !_keys.Has(field.Device));
        var record = await _devices.SwitchUserAsync(words, isAnnounced ? host.PeerTimeout : UnannouncedTimeout).ConfigureAwait(false);
        var fields = old.Fields.Where(field => IsCarriedOver(field, old)).Select(field => (field.Name, field.Value)).ToList();
        fields.RemoveAll(field => field.Name == $"{Former} {words.KeyId}");
        if (pending.From != words.KeyId) fields.Add(($"{Former} {pending.From}", Literal.Map.Empty));
        fields.Add(($"{HomeNames.Device} {PaperDevice.Of(new(words)).Id}", HomeNames.ToValue("recovery phrase")));
        var has = record.Fields.Where(record.IsTrusted).Select(field => field.Name).ToHashSet();
        await home.WriteAsync([.. fields.DistinctBy(field => field.Name).Where(field => !has.Contains(field.Name))]).ConfigureAwait(false);
        bool isAlreadyAnnounced = old.Of(Phrase).Any(field =>
            field.Value.Text("person") == words.KeyId.ToString() && field.Value.Has("moved") == pending.Moves);
        if (old != HomeRecord.Empty && !isAlreadyAnnounced) await AnnounceAsync(pending).ConfigureAwait(false);
        return await home.ReadAsync().ConfigureAwait(false);
    }

    // Returns whether a field of the old home object is copied to the new one.
    // Some fields redirect an object to its replacement.
    // A thief with the old recovery phrase could forge those, so they are copied only if this device wrote them.
    private bool IsCarriedOver(HomeField field, HomeRecord old) => field.Kind switch
    {
        HomeNames.Person or Link or Former => old.IsTrusted(field) || _keys.Has(field.Device),
        HomeMove.Kind => _keys.Has(field.Device),
        _ => false,
    };

    // Notifies the user's other devices of the new phrase, by writing its key id into the record that they still share (the old home
    // object). If this device was revoked there, the write is refused, and they are not notified.
    private async Task AnnounceAsync(PendingPhrase pending)
    {
        var announcement = Literal.Map.Of(("person", pending.Person.ToString()));
        var set = new RecordMessages.Set(($"{Phrase} {host.Identity.KeyId}", pending.Moves ? announcement.With("moved", true) : announcement));
        await OwnDevices.TryApplyAsync(await host.FollowAsync(pending.FromHome!.Value).ConfigureAwait(false), set).ConfigureAwait(false);
    }

    // Adds the user of the new recovery phrase to an object as a member.
    // That user becomes a manager if this device belongs to an owner, and otherwise a writer, because only owners can appoint managers.
    private async Task AddPhraseAsync(ObjectHandle obj, Card paper)
    {
        var members = await obj.MembersAsync().ConfigureAwait(false);
        var person = members.FirstOrDefault(one => one.Person == paper.Person.KeyId);
        if (person is not null && (person.Right == MemberRight.Own || person.Devices.Contains(paper.Device.KeyId))) return;
        var keys = _keys.Ids;
        bool isOwner = members.Any(one => one.Right == MemberRight.Own && one.Devices.Intersect(keys).Any());
        var right = person switch
        {
            not null => Right.Read,
            null when isOwner => Right.Manage,
            null => Right.Write,
        };
        await OwnDevices.TryApplyAsync(obj, new MemberMessages.LetIn(paper, right)).ConfigureAwait(false);
    }

    // A group has no action for a new phrase. The device keeps its old member key, so it still writes there as the old person.
    private static async Task<NewWordsOutcome?> GroupOutcomeAsync(ObjectHandle group, HomeObject listed, KeyId person, HashSet<string> former)
    {
        var people = await group.AllPeopleAsync(default).ConfigureAwait(false);
        if (people.Persons.FirstOrDefault(one => former.Contains(one.Person)) is not { } old) return null;
        var added = people.Member(person.ToString());
        string problem = (old.Right == Right.Own, added) switch
        {
            (true, { Right: Right.Own }) => $"{OldPhraseOwns} Remove your old person {old.Person}. {IfStolen}",
            (true, _) => $"{OldPhraseOwns} Use it to make your new person an owner, and then remove your old person {old.Person}. {IfStolen}",
            (false, null) => GroupMessage,
            (false, _) => $"The old phrase still opens this group. Ask a manager to remove your old person {old.Person}.",
        };
        return new(listed.Id, listed.Name) { NewWordsOpen = added is not null, OldWordsOpen = true, Problem = problem };
    }

    private static NewWordsOutcome OutcomeOf(HomeObject obj, IReadOnlyList<ObjectMember> members, Card paper, HashSet<string> former, bool isCompromised)
    {
        bool opens = members.Any(one => one.Devices.Contains(paper.Device.KeyId));
        var old = members.FirstOrDefault(one => former.Contains(one.Person.ToString()));
        string? problem = (opens, isCompromised && old is not null) switch
        {
            (false, false) => $"{MessageHints.AskToAddNewCard}.",
            (false, true) => $"{MessageHints.AskToAddNewCard}, and then to remove your old person {old!.Person}.",
            (true, true) => $"Ask an owner to remove your old person {old!.Person}.",
            (true, false) => null,
        };
        return new(obj.Id, obj.Name) { NewWordsOpen = opens, OldWordsOpen = old is not null, Problem = problem };
    }

    /// <summary>A device's announcement that it has switched to a new recovery phrase.</summary>
    /// <param name="Person">The user key id of the new phrase.</param>
    /// <param name="Device">The display name of the announcing device.</param>
    /// <param name="Moves">Whether objects were replaced by copies that the old phrase cannot decrypt.</param>
    public sealed record Announced(KeyId Person, string Device, bool Moves);

    /// <summary>The prefix of the field names that record the user's earlier recovery phrases, as in <c>former KEYID</c>.</summary>
    public const string Former = "former";

    // How long to wait for peers to deliver the new phrase's list of objects (its home object), if no other device has announced the
    // phrase. It is short, because such a phrase is usually brand new, so no peer has that list.
    private static readonly TimeSpan UnannouncedTimeout = TimeSpan.FromSeconds(3);

    private const string Link = "link", Phrase = "phrase";
    private const string GroupMessage = "The old phrase still opens this group. Ask a manager to add your new person. Your old items keep their author.";
    private const string OldPhraseOwns = "The old phrase still opens and owns this group.";
    private const string IfStolen = "If the old phrase was stolen, copy the group instead.";
    private const string NoPeerMessage = "No connected peer has it. Repeat this when a device or relay that has it is connected.";
}
