using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Tests.Sealers;

/// <summary>When and on which entries the sealer of a space with rules seals. All tests run on one thread, without a clock.</summary>
public sealed class AutomaticSealTests
{
    private static readonly IObjectCommand Seal = new SpaceMessages.Write(SpacePayloads.Seal);
    private static readonly SyncProgress Behind = new(Peers: 1, 0, Behind: 1, 0, IsUnderWay: true);

    [Fact]
    public void One_seal_covers_a_burst_of_writes_and_no_seal_follows_it()
    {
        var ann = SealingDevice.Founder();
        var bob = ann.Add();
        ann.ReportSynced();
        Assert.Equal(0, ann.Idle());
        ContentHash[] notes = [bob.Note(), bob.Note(), ann.Note()];
        ann.Receive(bob);
        Assert.Equal(3, ann.Sealer.Unsealed);

        Assert.Equal(1, ann.Idle());
        Assert.All(notes, note => Assert.True(ann.IsFinal(note)));
        Assert.Equal(0, ann.Sealer.Unsealed);
        ann.Restart();
        ann.ReportSynced();
        Assert.Equal(0, ann.Idle());
        Assert.False(ann.Machine.MustStayLoaded);
    }

    [Fact]
    public void A_seal_is_announced_only_after_it_is_stored()
    {
        var ann = SealingDevice.Founder();
        ann.ReportSynced();
        var note = ann.Note();
        ann.Fire(ObjectTimer.Seal);
        var seal = Assert.Single(ann.Machine.Local.Unstored).Entry;
        Assert.DoesNotContain(seal, ann.Announced);
        Assert.False(ann.IsFinal(note));
        ann.Store();
        Assert.Contains(seal, ann.Announced);
    }

    [Fact]
    public void Another_member_does_not_seal()
    {
        var ann = SealingDevice.Founder();
        var bob = ann.Add(Right.Manage);
        bob.ReportSynced();
        bob.Note();
        Assert.Equal(0, bob.Idle());
        Assert.Contains($"only the sealer may seal this space, which is the device {ann.Key}", bob.Refusal(Seal), StringComparison.Ordinal);
        Assert.Equal((ann.Key, ann.Person, false), (bob.Sealer.Device.ToString(), bob.Sealer.Person.ToString(), bob.Sealer.IsThisDevice));
    }

    [Fact]
    public void After_a_restart_the_sealer_stays_loaded_until_it_has_synced_and_sealed()
    {
        var ann = SealingDevice.Founder();
        ann.ReportSynced();
        var note = ann.Note();
        ann.Restart();
        Assert.Equal(0, ann.Idle());
        ann.Report(Behind);
        Assert.Equal(0, ann.Idle());
        Assert.True(ann.Machine.MustStayLoaded);
        ann.ReportSynced();
        Assert.Equal(1, ann.Idle());
        Assert.True(ann.IsFinal(note));
    }

    [Fact]
    public void A_sealer_that_has_synced_once_seals_without_peers_also_after_a_passivation()
    {
        var ann = SealingDevice.Founder();
        ann.ReportSynced();
        ann.Reload();
        ann.Note();
        Assert.Equal(1, ann.Idle());
    }

    [Fact]
    public void A_peer_whose_entries_never_arrive_delays_the_first_seal_only_for_a_limited_time()
    {
        var ann = SealingDevice.Founder();
        ann.Note();
        for (int i = 1; i < SealUpkeep.PollsMax; i++) ann.Report(Behind);
        Assert.Equal(0, ann.Idle());
        ann.Report(Behind);
        Assert.Equal(1, ann.Idle());
    }

    [Fact]
    public void A_restored_sealer_that_gets_a_lost_entry_back_waits_for_the_rest()
    {
        var ann = SealingDevice.Founder();
        var restored = ann.Backup();
        var lost = ann.Note();
        ann.Write(Seal);
        restored.ReportSynced();   // The first peer is as outdated as the backup.
        restored.Receive([.. ann.Entries.Where(entry => entry.Hash == lost)]);
        var note = restored.Note();
        Assert.Equal(0, restored.Idle());

        restored.Receive(ann);
        restored.ReportSynced();
        Assert.Equal(1, restored.Idle());
        Assert.True(restored.IsFinal(note));
        Assert.Empty(restored.Equivocations);
    }

    [Fact]
    public void A_sealer_does_not_seal_while_it_cannot_decrypt_its_previous_seal()
    {
        var (ann, restored, unread) = RestoredWithUnreadSeal();
        var note = restored.Note();
        restored.ReportSynced();
        Assert.Equal(0, restored.Idle());
        Assert.Contains("cannot decrypt yet", restored.Refusal(Seal), StringComparison.Ordinal);

        restored.Receive(ann);
        restored.ReportSynced();
        Assert.Equal(1, restored.Idle());
        Assert.True(restored.IsFinal(note) && restored.IsFinal(unread));
        Assert.Empty(restored.Equivocations);
    }

    [Fact]
    public void A_new_appointment_ends_the_wait_for_a_seal_that_cannot_be_decrypted()
    {
        var (ann, restored, _) = RestoredWithUnreadSeal();
        restored.Write(new SealMessages.Appoint("") { By = ann.Phrase });
        var note = restored.Note();
        restored.ReportSynced();
        Assert.Equal(1, restored.Idle());
        restored.Receive(ann);
        Assert.True(restored.IsFinal(note));
        Assert.Empty(restored.Equivocations);
    }

    [Theory]
    [InlineData(2, false), InlineData(3, false), InlineData(8, false), InlineData(8, true)]
    public void Each_seal_follows_the_previous_one_and_all_of_too_many_back_dated_heads_get_sealed(int tipsMax, bool isManual)
    {
        var ann = SealingDevice.Founder(tipsMax);
        var bob = ann.Add();
        var start = bob.Log.Frontier;
        for (int round = 0; round < 2; round++)
        {
            ContentHash[] notes = [.. Enumerable.Range(0, 12).Select(_ => bob.Note(start))];
            ann.Receive(bob);
            ann.Restart();   // The device no longer knows which entry it has written last.
            ann.ReportSynced();
            if (isManual) ann.Write(Seal);
            else ann.Idle();
            Assert.All(notes, note => Assert.True(ann.IsFinal(note)));
        }
        Assert.Empty(ann.Equivocations);
        Assert.Empty(ann.Warnings);
        Assert.All(ann.Entries, entry => Assert.InRange(entry.Header.PrevEntryHashes.Count, 0, tipsMax));
    }

    [Fact]
    public void Too_many_heads_get_sealed_although_another_members_entry_cannot_be_decrypted()
    {
        var ann = SealingDevice.Founder(tipsMax: 4);
        var (carol, bob) = (ann.Add(), ann.Add(Right.Manage));
        var start = bob.Log.Frontier;
        ContentHash[] notes = [.. Enumerable.Range(0, 10).Select(_ => bob.Note(start))];
        ann.Receive(bob);
        bob.Write(new LinkMessages.SendAway(carol.Person));
        var unread = bob.Note(start);
        ann.Receive([.. bob.Entries.Where(entry => entry.Hash == unread)]);
        Assert.Single(ann.Machine.Local.Members!.WaitingEntries);
        ann.ReportSynced();
        ann.Idle();
        Assert.All(notes, note => Assert.True(ann.IsFinal(note)));

        ann.Receive(bob);
        Assert.False(ann.IsFinal(unread));
        ann.Idle();
        Assert.True(ann.IsFinal(unread));
        Assert.Empty(ann.Equivocations);
    }

    [Fact]
    public void Many_heads_behind_one_merge_without_contents_get_sealed()
    {
        var ann = SealingDevice.Founder();
        var bob = ann.Add(Right.Manage);
        var start = bob.Log.Frontier;
        ContentHash[] notes = [.. Enumerable.Range(0, 40).Select(_ => bob.Note(start))];
        bob.Add();
        ann.Receive(bob);
        Assert.Single(ann.Log.Frontier);
        ann.ReportSynced();
        Assert.Equal(1, ann.Idle());
        bob.Receive(ann);
        Assert.All(notes, note => Assert.True(bob.IsFinal(note)));
    }

    [Fact]
    public void Among_too_many_heads_the_first_seal_knows_the_removal_of_their_author()
    {
        var ann = SealingDevice.Founder(tipsMax: 4);
        var (bob, manager) = (ann.Add(), ann.Add(Right.Manage));
        var start = bob.Log.Frontier;
        ContentHash[] notes = [.. Enumerable.Range(0, 10).Select(_ => bob.Note(start))];
        manager.Write(new LinkMessages.SendAway(bob.Person));
        ann.Receive(bob);
        ann.Receive(manager);
        ann.Write(Seal);
        Assert.All(notes, note => Assert.True(ann.IsFinal(note) && !ann.IsLive(note)));
    }

    [Fact]
    public void A_contradiction_is_ended_by_one_seal_and_two_machines_with_one_key_do_not_answer_each_other_forever()
    {
        var ann = SealingDevice.Founder();
        var twin = ann.Backup();
        var note = ann.Note();
        twin.Note();
        ann.Write(Seal);
        twin.Write(Seal);

        Exchange();
        Assert.False(ann.IsFinal(note));
        Assert.Equal((1, 1), (ann.Idle(), twin.Idle()));
        Assert.True(ann.IsFinal(note));
        Exchange();
        Assert.Equal(2, ann.Contradicting.Count);
        Assert.Equal((0, 0), (ann.Idle(), twin.Idle()));

        void Exchange()
        {
            ann.Receive(twin);
            twin.Receive(ann);
            ann.ReportSynced();
            twin.ReportSynced();
        }
    }

    [Fact]
    public void A_device_with_a_newer_key_seals_with_the_key_that_was_appointed()
    {
        var ann = SealingDevice.Founder();
        var newer = ann.Keys.Add();
        ann.Write(new MemberMessages.Decide(new AccessChange.AddDevice(Card.Create(ann.Phrase, newer))));
        Assert.Equal(newer.Id, ann.Machine.Local.Members!.WritingKey.Id);
        var note = ann.Note();
        ann.ReportSynced();
        Assert.Equal(1, ann.Idle());
        Assert.True(ann.IsFinal(note));
        Assert.Equal(ann.Key, ann.Machine.Local.Members!.Outer.AuthorOf(ann.Log.Count - 1));
    }

    [Fact]
    public void A_seal_on_an_earlier_version_is_refused()
    {
        var ann = SealingDevice.Founder();
        var start = ann.Log.Frontier;
        ann.Note();
        Assert.Contains("not on an earlier version", ann.Refusal(new ObjectMessages.At(start, Seal)), StringComparison.Ordinal);
    }

    // The seal is encrypted with a key from a branch that the restored device lacks.
    private static (SealingDevice Ann, SealingDevice Restored, ContentHash Seal) RestoredWithUnreadSeal()
    {
        var ann = SealingDevice.Founder();
        var bob = ann.Add();
        var restored = ann.Backup();
        ann.Write(new LinkMessages.SendAway(bob.Person));
        var seal = ann.WriteUnchecked(SpacePayloads.Seal, restored.Log.Frontier);
        restored.Receive([.. ann.Entries.Where(entry => entry.Hash == seal)]);
        return (ann, restored, seal);
    }
}
