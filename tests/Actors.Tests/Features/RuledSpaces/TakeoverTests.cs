using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Tests.Sealers;

/// <summary>Bob's device seals, and the owner Ann takes over. All tests run on one thread, without a clock.</summary>
public sealed class TakeoverTests
{
    private static readonly SyncProgress Unsent = new(Peers: 1, 0, 0, 0, IsUnderWay: false) { Untaken = 1 };
    private static readonly SyncProgress Behind = new(Peers: 1, 0, Behind: 1, 0, IsUnderWay: true);
    private readonly SealingDevice _ann = SealingDevice.Founder();
    private readonly SealingDevice _bob;

    public TakeoverTests()
    {
        _bob = _ann.Add(Right.Manage);
        _ann.Write(new SealMessages.Appoint(_bob.Key) { By = _ann.Phrase });
        _bob.Receive(_ann);
        foreach (var device in (SealingDevice[])[_ann, _bob])
        {
            device.ReportSynced();
            device.Idle();
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Nothing_becomes_final_until_a_peer_has_the_appointment(bool restarts)
    {
        var before = _ann.Note();
        TakeOver();
        var after = _ann.Note();
        if (restarts) _ann.Restart();
        Assert.Equal(0, _ann.Idle());
        for (int i = 0; i <= SealUpkeep.PollsMax; i++) _ann.Report(Unsent);
        Assert.Equal(0, _ann.Idle());
        Assert.False(_ann.IsFinal(before) || _ann.IsFinal(after));

        _ann.ReportSynced();
        Assert.Equal(1, _ann.Idle());
        Assert.True(_ann.IsFinal(before) && _ann.IsFinal(after));
    }

    [Fact]
    public void An_appointment_in_a_space_without_other_devices_makes_its_history_final()
    {
        var lone = SealingDevice.Founder();
        var note = lone.Note();
        lone.Write(new SealMessages.Appoint("") { By = lone.Phrase, LeavesChangesUnsealed = true });
        Assert.True(lone.IsFinal(note));
    }

    [Fact]
    public void A_new_sealer_waits_for_entries_that_are_announced_just_before_its_first_seal()
    {
        TakeOver();
        _ann.Note();
        _ann.ReportSynced();
        _ann.Report(Behind);
        Assert.Equal(0, _ann.Idle());
        _ann.ReportSynced();
        Assert.Equal(1, _ann.Idle());
    }

    [Fact]
    public void A_device_that_finds_its_appointment_in_a_download_seals_after_the_download()
    {
        _bob.Write(new SealMessages.Appoint(_ann.Key) { By = _ann.Phrase });
        _bob.Note();
        _ann.Receive(_bob);
        _ann.Report(Behind);
        Assert.Equal(0, _ann.Idle());
        _ann.ReportSynced();
        Assert.Equal(1, _ann.Idle());
    }

    [Fact]
    public void The_first_seal_waits_for_a_download_that_takes_more_than_a_minute()
    {
        _bob.Restart();
        for (int round = 0; round < 2; round++)
        {
            _ann.Note();
            _bob.Receive(_ann);
            for (int i = 1; i < SealUpkeep.PollsMax; i++) _bob.Report(Behind);
        }
        Assert.Equal(0, _bob.Idle());
    }

    [Fact]
    public void A_seal_that_a_caller_asks_for_warns_while_no_peer_has_the_appointment()
    {
        TakeOver();
        _ann.Note();
        _ann.Write(new SpaceMessages.Write(SpacePayloads.Seal));
        Assert.Contains("no peer has this device's appointment", Assert.Single(_ann.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void The_new_sealer_keeps_the_verdicts_of_the_seals_that_its_appointment_has_missed()
    {
        var ofBob = Borrow(_bob);
        _bob.Idle();
        var ofAnn = Borrow(_ann);
        TakeOver();
        _ann.Receive(_bob);
        _ann.ReportSynced();
        _ann.Idle();

        _bob.Receive(_ann);
        Assert.True(_bob.IsFinal(ofBob) && _bob.IsLive(ofBob));
        Assert.False(_bob.IsLive(ofAnn));
        Assert.Empty(_bob.Warnings);
    }

    [Fact]
    public void An_appointment_is_refused_while_a_seal_cannot_be_decrypted_unless_it_is_forced()
    {
        var carol = _ann.Add();
        _bob.Receive(_ann);
        _bob.Write(new LinkMessages.SendAway(carol.Person));
        var seal = _bob.WriteUnchecked(SpacePayloads.Seal, _ann.Log.Frontier);   // Its key is on a branch that Ann lacks.
        _ann.Receive([.. _bob.Entries.Where(entry => entry.Hash == seal)]);
        var appoint = new SealMessages.Appoint("") { By = _ann.Phrase, ChecksUnreadSeals = true };

        int entries = _ann.Log.Count;
        Assert.Contains(MessageHints.ForceAppointment, _ann.Refusal(appoint), StringComparison.Ordinal);
        Assert.Equal(entries, _ann.Log.Count);
        _ann.Write(appoint with { ChecksUnreadSeals = false });
        Assert.True(_ann.Sealer.IsThisDevice);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void The_author_of_a_lost_final_write_is_warned_once_although_the_contradiction_has_ended(bool stopsFirst)
    {
        var lost = LoseBobsFinalLoan();
        _bob.Receive(_ann);
        if (stopsFirst) _bob.Restart();
        _bob.Idle();
        Assert.Contains($"1 final change was rolled back, 1 of yours ({lost})", Assert.Single(_bob.Warnings), StringComparison.Ordinal);

        _bob.Restart();
        _bob.Idle();
        Assert.False(_bob.IsLive(lost));
        Assert.Single(_bob.Warnings);
    }

    [Fact]
    public void A_member_that_never_opens_the_space_is_warned_by_the_upkeep_of_a_short_sync()
    {
        var carol = _ann.Add();
        _bob.Receive(_ann);
        LoseBobsFinalLoan();
        carol.Receive(_ann);
        carol.Restart(checksUpkeep: false);
        carol.Machine.Submit(new ObjectProtocol.Ask(new SealMessages.HasBacklog()), "app");
        Assert.Contains("1 final change was rolled back, 0 of yours", Assert.Single(carol.Warnings), StringComparison.Ordinal);

        carol.Restart();
        carol.Idle();
        Assert.NotNull(carol.Machine.Local.Members!.Outline);
    }

    [Fact]
    public void A_restored_sealer_that_undoes_its_own_final_write_causes_a_warning()
    {
        var restored = _bob.Backup();
        var (first, second) = (Borrow(_bob), Borrow(restored));
        restored.ReportSynced();
        Assert.Equal((1, 1), (_bob.Idle(), restored.Idle()));
        restored.Receive(_bob);
        restored.ReportSynced();
        restored.Idle();

        _ann.Receive(restored);
        _ann.Restart();
        _ann.Idle();
        string warning = Assert.Single(_ann.Warnings);
        Assert.Contains($"rolled back, 0 of yours ({(_ann.IsLive(first) ? second : first)})", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void A_write_that_had_lost_before_a_takeover_causes_no_warning()
    {
        Borrow(_bob);
        var late = Borrow(_ann);
        _bob.Receive(_ann);
        _bob.Idle();
        TakeOver();
        _ann.Receive(_bob);
        _ann.ReportSynced();
        _ann.Idle();

        _bob.Receive(_ann);
        _bob.Idle();
        Assert.False(_bob.IsLive(late));
        Assert.Empty(_bob.Warnings);
    }

    // Ann seals her own loan before Bob's arrives, and then writes the seal that follows both branches.
    private ContentHash LoseBobsFinalLoan()
    {
        var lost = Borrow(_bob);
        _bob.Idle();
        Assert.True(_bob.IsFinal(lost));
        TakeOver();
        Borrow(_ann);
        _ann.ReportSynced();
        _ann.Idle();
        _ann.Receive(_bob);
        _ann.Idle();
        return lost;
    }

    private void TakeOver() => _ann.Write(new SealMessages.Appoint("") { By = _ann.Phrase, LeavesChangesUnsealed = true });

    private static ContentHash Borrow(SealingDevice device)
    {
        var put = RuledPayloads.Put("drill", Literal.Map.Of(("by", $"{Guid.NewGuid()}")));
        return device.WriteUnchecked(SpacePayloads.Transact([], [("Loans", put)], isReviewed: true));
    }
}
