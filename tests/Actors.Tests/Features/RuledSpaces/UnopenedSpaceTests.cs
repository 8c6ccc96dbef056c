using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Tests.Sealers;

/// <summary>Background work decrypts a space that the app has not opened only if it finds something to do there.</summary>
public sealed class UnopenedSpaceTests
{
    private readonly SealingDevice _ann = SealingDevice.Founder();
    private readonly SealingDevice _bob;

    public UnopenedSpaceTests()
    {
        _bob = _ann.Add(Right.Manage);
        for (int i = 0; i < 25; i++) _ann.Note();
        RunUpkeep(_ann);
        _bob.Receive(_ann);
        _ann.Restart();
        _bob.Restart();
    }

    [Fact]
    public void The_upkeep_status_and_presence_of_a_sealed_space_decrypt_only_its_first_entry_and_last_seal()
    {
        Assert.All([_ann, _bob], device =>
        {
            Assert.Equal(0, RunUpkeep(device));
            Assert.Equal(RuledSpaceType.Id, StatusOf(device).TypeId);
            Assert.NotEmpty(device.Machine.Local.Members!.KeysOfPresence().Epochs);
            Assert.Null(device.Machine.Upkeep.SpaceWithRules);
            Assert.Equal(2, DecryptionsOf(device));
        });
    }

    [Fact]
    public void A_space_is_marked_for_a_scan_while_the_check_of_its_new_attachment_is_postponed()
    {
        Action? postponed = null;
        _bob.Machine.TryDeferRead = read =>
        {
            postponed = read;
            return true;
        };
        Assert.Empty(ReferenceMarkers.MarkedObjects(_bob.Journal));
        _ann.WriteUnchecked(Photo);
        _bob.Receive(_ann);
        Assert.NotNull(postponed);
        Assert.Single(ReferenceMarkers.MarkedObjects(_bob.Journal));
    }

    [Fact]
    public void New_entries_are_searched_for_attachments_without_the_old_ones()
    {
        _ann.Note();
        _bob.Receive(_ann);
        RunUpkeep(_bob);
        Assert.Equal(2, DecryptionsOf(_bob));
        Assert.Empty(ReferenceMarkers.MarkedObjects(_bob.Journal));

        _ann.WriteUnchecked(Photo);
        _bob.Receive(_ann);
        Assert.Single(ReferenceMarkers.MarkedObjects(_bob.Journal));
    }

    [Fact]
    public void A_member_asks_for_a_missing_key_and_finds_the_attachment_that_it_opens_after_a_restart()
    {
        var gone = _ann.Add();
        var carol = _bob.Add();
        _ann.Write(new LinkMessages.SendAway(gone.Person));
        _ann.WriteUnchecked(Photo);
        carol.Receive(_ann);
        carol.Restart();
        Assert.True(StatusOf(carol).WaitingForKey > 0);
        carol.Restart();
        RunUpkeep(carol);
        Assert.NotEmpty(carol.Log.TagValues(PrivateTags.RequestedEpoch));
        Assert.Empty(ReferenceMarkers.MarkedObjects(carol.Journal));

        _ann.Receive(carol);
        RunUpkeep(_ann);
        carol.Restart(checksUpkeep: false);
        carol.Receive(_ann);
        Assert.Single(ReferenceMarkers.MarkedObjects(carol.Journal));
    }

    [Fact]
    public void The_status_shows_a_move_that_an_entry_without_content_follows()
    {
        _ann.Write(new MoveMessages.Move(Other));
        _ann.Write(new MemberMessages.Decide(new AccessChange.Takes(_bob.Person, Right.Manage)));
        _bob.Receive(_ann);
        _bob.Restart();
        Assert.Equal(Other, Assert.Single(StatusOf(_bob).Moves).To);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_device_that_was_appointed_later_seals(bool restarts)
    {
        _ann.Write(new SealMessages.Appoint(_bob.Key) { By = _ann.Phrase });
        var note = _ann.Note();
        _bob.Receive(_ann);
        if (restarts) _bob.Restart();
        Assert.Equal(1, RunUpkeep(_bob));
        Assert.True(_bob.IsFinal(note));
    }

    [Fact]
    public void The_sealer_seals_an_entry_that_is_concurrent_with_its_last_seal()
    {
        var note = _bob.Note(_bob.Entries[^1].Header.PrevEntryHashes);
        _ann.Receive(_bob);
        Assert.Equal(1, RunUpkeep(_ann));
        Assert.True(_ann.IsFinal(note));
    }

    [Fact]
    public void Contradicting_seals_open_the_space_for_the_warning()
    {
        _ann.WriteUnchecked(SpacePayloads.Seal, _ann.Entries[^1].Header.PrevEntryHashes);
        _bob.Receive(_ann);
        Assert.NotNull(_bob.Machine.Upkeep.SpaceWithRules);
    }

    // Returns the number of entries that sealing has written.
    private static int RunUpkeep(SealingDevice device)
    {
        device.Fire(ObjectTimer.Upkeep);
        device.Store();
        device.ReportSynced();
        return device.Idle();
    }

    private static ObjectProtocol.Status StatusOf(SealingDevice device) => (ObjectProtocol.Status)device.Machine.Status;

    private static long DecryptionsOf(SealingDevice device) => device.Machine.Local.Members!.Outer.Decryptions;

    private static readonly ContentHash Other = ContentHash.Of("other"u8);

    private static readonly Literal.Map Photo =
        SpacePayloads.Transact([], [("Notes", RuledPayloads.Put("photo", Literal.Map.Of(("attachment", Other.ToString()))))], isReviewed: false);
}
