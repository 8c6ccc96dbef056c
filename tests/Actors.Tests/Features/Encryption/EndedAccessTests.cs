using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>A device that hears of its removal from a private text, in which it has written meanwhile.</summary>
public sealed class EndedAccessTests
{
    private readonly Entry _create;
    private readonly Device _ann, _bob;

    public EndedAccessTests()
    {
        var (journal, owner) = (new MemoryJournal(), SecretKey.Generate(SystemRandom.Instance));
        _create = Entry.Make(new DeviceUser(journal, owner).Seal(TextPayloads.Create("notes")), Position.Empty);
        _ann = new(_create, owner, journal);
        _bob = New();
        _ann.Write(new MemberMessages.LetIn(_bob.Card, Right.Write));
        _ann.Write(new TextMessages.Insert(0, "Ann."));
        _bob.Hear(_ann);
    }

    [Fact]
    public void The_status_shows_the_access_right_of_each_member_and_none_for_a_stranger()
    {
        var eve = New();
        _ann.Write(new LinkMessages.SendAway(_bob.Person.ToString()));
        Assert.Equal((MemberAccess.Own, MemberAccess.Write), (_ann.Status.Access, _bob.Status.Access));
        eve.Hear(_ann);
        Assert.Equal((MemberAccess.None, null), (eve.Status.Access, eve.Status.EndedBy));
    }

    [Fact]
    public void A_user_removed_from_an_encrypted_text_still_reads_the_last_version_with_own_edits_and_is_told_why_writes_fail()
    {
        RemoveBobWhileBobWrites();
        Assert.Equal(("Ann. Bob.", "Ann. Later."), (_bob.Text, _ann.Text));
        Assert.Equal((MemberAccess.Ended, _ann.Person, 1), (_bob.Status.Access, _bob.Status.EndedBy, _bob.Status.OnlyHere));
        Assert.Equal("Ann.", _bob.TextOf(new AccessMessages.AsMembersSee(new ObjectMessages.GetValue())));
        IObjectCommand[] writes = [new TextMessages.Insert(0, "no"), new MemberMessages.Decide(new AccessChange.GrantRight($"{New().Person}", Right.Read))];
        foreach (var command in writes)
            Assert.EndsWith($"you were removed, by {$"{_ann.Person}"[..8]}", _bob.WhyNot(command)?.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_user_removed_from_an_encrypted_text_sees_own_concurrent_edits_even_if_the_entries_arrive_in_another_order()
    {
        RemoveBobWhileBobWrites();
        var again = _bob.Emptied(_create);
        again.Hear(_ann);   // the removal before the late text
        Assert.Equal(("Ann. Bob.", MemberAccess.Ended, 1), (again.Text, again.Status.Access, again.Status.OnlyHere));
    }

    [Fact]
    public void Subscribers_of_a_removed_member_get_no_change_until_access_returns_and_then_get_the_current_text()
    {
        string shown = _bob.Text;
        var subscribers = new Subscribers<int>(NoForeignObjects.Instance, (_, change) => shown = Applied(shown, change));
        subscribers.Add(0, new ObjectMessages.Changes(), _bob.Object);
        _bob.Stored = () => subscribers.Notify(_bob.Object);
        RemoveBobWhileBobWrites();
        Assert.Equal("Ann. Bob.", shown);
        var then = _bob.Status.Frontier;

        _ann.Write(new MemberMessages.LetIn(_bob.Card, Right.Read));
        _bob.Hear(_ann);
        Assert.Equal((MemberAccess.Read, null, 0), (_bob.Status.Access, _bob.Status.EndedBy, _bob.Status.OnlyHere));
        Assert.Equal(("Ann. Later.", "Ann. Later."), (shown, _bob.Text));
        var since = _bob.Ask<ObjectMessages.Changed>(new ObjectMessages.Since(new ObjectMessages.Changes(), then) { WasFrontier = true });
        Assert.Equal("Ann. Later.", Applied("Ann. Bob.", since.Change!));
    }

    [Fact]
    public void A_member_who_is_removed_a_second_time_keeps_the_last_version_of_the_second_membership()
    {
        RemoveBobWhileBobWrites();
        _ann.Write(new MemberMessages.LetIn(_bob.Card, Right.Write));
        _bob.Hear(_ann);
        _bob.Write(new TextMessages.Insert(0, "Again. "));
        _ann.Write(new LinkMessages.SendAway(_bob.Person.ToString()));
        _bob.Hear(_ann);
        Assert.Equal(("Again. Ann. Later.", 1), (_bob.Text, _bob.Status.OnlyHere));
    }

    [Fact]
    public void An_edit_concurrent_with_the_removal_of_its_author_stops_counting_as_local_only_once_the_owner_restores_it()
    {
        var removal = RemoveBobWhileBobWrites();
        Assert.Equal(1, _bob.Status.OnlyHere);
        _ann.Write(new MemberMessages.Decide(new AccessChange.UndoEntry(removal), new AccessChange.Takes(_bob.Person.ToString(), Right.Read)));
        _bob.Hear(_ann);
        Assert.Equal((MemberAccess.Ended, 0, "Ann. Bob."), (_bob.Status.Access, _bob.Status.OnlyHere, _bob.Text));
    }

    [Fact]
    public void The_status_of_a_revoked_device_says_that_its_own_user_revoked_it()
    {
        var person = new MemberSecret(_bob.Phrase);
        _ann.Write(new MemberMessages.Decide(new AccessChange.Strikes(DeviceRevocation.Create(person, _bob.Card.Device.KeyId.ToString()))) { By = person });
        _bob.Write(new TextMessages.Insert(4, " Bob."));
        _bob.Hear(_ann);
        Assert.Equal(new AccessEnd(AccessEnd.Causes.DeviceRemoved, _bob.Person, 1), _bob.Status.End);
        Assert.Equal("Ann. Bob.", _bob.Text);
    }

    [Fact]
    public void A_guest_whose_invitation_was_revoked_concurrently_is_told_so_and_keeps_the_text()
    {
        var (guest, link, seed) = (New(), SecretKey.Generate(SystemRandom.Instance), new byte[SecretKey.SeedBytes]);
        link.CopySeedTo(seed);
        string byLink = SignedStatement.Sign(AccessChange.OpeningStatement(_create.Hash, Right.Write, 1), AccessChange.OpeningProtocol, link);
        _ann.Write(new MemberMessages.Decide(new AccessChange.OpenLink(link.PublicKey, new MemberSecret(link).Boxes, Right.Write, 1, byLink)));
        guest.Hear(_ann);
        _ann.Write(new MemberMessages.Decide(new AccessChange.Closes(link.KeyId.ToString())));
        guest.Write(new LinkMessages.ComeIn(seed, guest.Card));
        guest.Write(new TextMessages.Insert(4, " Guest."));
        guest.Hear(_ann);
        _ann.Hear(guest);
        Assert.Contains("revoked while you used it", guest.WhyNot(new LinkMessages.ComeIn(seed, guest.Card))?.Detail, StringComparison.Ordinal);
        var again = guest.Emptied(_create);
        again.Hear(_ann);   // the closing before the guest has ever come in
        Assert.All([guest, again], one => Assert.Equal(
            (new AccessEnd(AccessEnd.Causes.InvitationClosed, _ann.Person, 1), "Ann. Guest."), (one.Status.End, one.Text)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removed_member_is_notified_by_AccessChangesAsync_and_can_still_copy_the_object()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new());
        var diary = await ann.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: cancel);
        await diary.InsertAsync(0, "zebras");
        await diary.Object.AddMemberAsync(await bob.Devices.CardAsync(cancel), MemberRight.Write, cancel);
        var copy = await bob.JoinAsync(await diary.Object.InviteAsync(cancel), cancel);
        await Eventually.Holds(async () => (await copy.StatusAsync(cancel)).Entries == (await diary.Object.StatusAsync(cancel)).Entries, "Bob has all");
        await using var access = copy.AccessChangesAsync(cancel).GetAsyncEnumerator(cancel);
        Assert.True(await access.MoveNextAsync());
        Assert.Equal(MemberAccess.Write, access.Current.Access);

        await diary.Object.RemoveMemberAsync((await diary.Object.MembersAsync(cancel)).Single(one => one.Right == MemberRight.Write).Person, cancel);
        Assert.True(await access.MoveNextAsync());
        Assert.Equal(MemberAccess.Ended, access.Current.Access);
        Assert.Single((await copy.AskAsync<ObjectCopy>(new ObjectCopy.Get(TextPayloads.Create("mine")), null, cancel)).Operations);
    }

    private ContentHash RemoveBobWhileBobWrites()
    {
        _bob.Write(new TextMessages.Insert(4, " Bob."));
        var removal = _ann.Write(new LinkMessages.SendAway(_bob.Person.ToString()))[0];
        _ann.Write(new TextMessages.Insert(4, " Later."));
        _ann.Hear(_bob);
        _bob.Hear(_ann);
        return removal;
    }

    private static string Applied(string text, object change) =>
        ((TextDelta)change).Splices.Aggregate(text, (now, splice) => now.Remove(splice.Index, splice.Removed).Insert(splice.Index, splice.Inserted));

    private Device New() => new(_create, SecretKey.Generate(SystemRandom.Instance), new MemoryJournal());

    /// <summary>A device with a copy, in which each entry is durable at once.</summary>
    private sealed class Device
    {
        private readonly SecretKey _identity;
        private readonly MemoryJournal _journal;

        public Device(Entry create, SecretKey identity, MemoryJournal journal)
        {
            var payloads = new PayloadStore(create.Hash, journal, 1 << 20);
            (_identity, _journal, Card) = (identity, journal, new DeviceUser(journal, identity).GetOrCreate().Card);
            Object = new(ReplicaStorage.Load(create.Hash, journal, payloads, TypeRegistry.BuiltIn, NoForeignObjects.Instance, SystemRandom.Instance), payloads)
            {
                DecryptionKey = identity,
            };
            Object.Import([create]);
            Store();
        }

        public LocalObject Object { get; }

        public Card Card { get; }

        public Action? Stored { get; set; }

        public KeyId Person => Card.Person.KeyId;

        public SecretKey Phrase => new DeviceUser(_journal, _identity).Secret!;

        public ObjectProtocol.Status Status => (ObjectProtocol.Status)Object.Status;

        public string Text => TextOf(new ObjectMessages.GetValue());

        public string TextOf(IObjectQuery query) => ((Literal.String)Ask<PlainValue>(query).Value!).Value;

        public T Ask<T>(IObjectQuery query) => (T)((ObjectProtocol.Answered)Object.Answer(new(query))).Value;

        public Device Emptied(Entry create) => new(create, _identity, _journal);

        public Reject? WhyNot(IObjectCommand command) => Object.Write([command], _identity).Refused?.Why;

        public IReadOnlyList<ContentHash> Write(IObjectCommand command)
        {
            var written = Object.Write([command], _identity);
            Assert.Null(written.Refused);
            Store();
            return written.Admitted;
        }

        public void Hear(Device other)
        {
            foreach (var entry in other.Object.ReadLog(new(0, 1_000)).Entries)
            {
                Object.Import([entry]);
                Store();
            }
        }

        private void Store()
        {
            Object.Durable.AdvanceTo(Object.Replica.Log.Count);
            Stored?.Invoke();
        }
    }
}
