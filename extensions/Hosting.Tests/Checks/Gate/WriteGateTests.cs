using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.GatedLog;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The order of checks, refusals and commits, without actors or sockets.</summary>
public sealed class WriteGateTests : IDisposable
{
    private readonly GatedLog _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public void The_server_checks_one_write_at_a_time_and_alternates_between_devices()
    {
        _log.Offer(Ann, _log.Chain(Ann, "a1", "a2", "a3"));
        _log.Offer(Bob, _log.Chain(Bob, "b1"));
        Assert.Equal(["a1"], _log.Asked);
        Assert.Empty(_log.Texts);
        Assert.True(_log.Machine.MustStayLoaded);

        Repeat(4, _log.Approve);
        Assert.Equal(["a1", "b1", "a2", "a3"], _log.Texts);
        _log.Store();
        Assert.False(_log.Machine.MustStayLoaded);
    }

    [Fact]
    public void An_entry_waits_for_a_predecessor_that_another_device_has_sent()
    {
        var chain = _log.Chain(Ann, "1", "2", "3");
        _log.Offer(Ann, chain[..2]);
        _log.Offer(Bob, chain[2]);
        Repeat(3, _log.Approve);
        Assert.Equal(["1", "2", "3"], _log.Texts);
    }

    [Fact]
    public void Writes_approved_by_the_server_check_share_one_store_commit_unless_the_commit_timer_fires()
    {
        _log.Offer(Ann, _log.Chain(Ann, Numbers(100)));
        Repeat(10, _log.Approve);
        Assert.Equal(0, Commits);

        _log.Machine.TimerFired(Assert.Single(_log.Effects.OfType<ObjectEffect.ArmTimer>()).Timer);
        var batch = _log.Machine.Local.TakeUnstored();
        Repeat(10, _log.Approve);
        _log.Journal.Append([new(_log.Machine.Local.Replica.Id, batch)]);
        _log.Machine.Stored(batch);
        Assert.Equal(1, Commits);

        Repeat(80, _log.Approve);
        Assert.Equal(2, Commits);
    }

    [Fact]
    public void A_read_during_a_server_check_sees_the_approved_writes_and_no_later_write()
    {
        _log.Offer(Ann, _log.Chain(Ann, "1", "2"));
        _log.Approve();
        _log.Machine.Submit(new ObjectProtocol.Ask(new LogMessages.GetCount()), "check");
        _log.Write("later");
        Assert.Empty(_log.Effects.OfType<ObjectEffect.Answer>());
        Assert.NotEqual(0, Commits);

        _log.Store();
        Assert.Equal(new ObjectProtocol.Answered(1), Assert.Single(_log.Effects.OfType<ObjectEffect.Answer>()).Message);
        Assert.Equal(["1", "later"], _log.Texts);
    }

    [Theory]
    [InlineData("item", 2), InlineData("other", 1)]
    public void The_server_repeats_its_check_of_a_write_only_if_it_changed_the_same_item_itself_during_the_check(string written, int checks)
    {
        _log.Offer(Ann, _log.Chain(Ann, "item"));
        _log.Write(written);
        Repeat(checks, _log.Approve);
        Assert.Equal(checks, _log.Asked.Count);
        Assert.Equal([written, "item"], _log.Texts);
    }

    [Fact]
    public void A_server_check_that_always_writes_the_checked_item_causes_a_warning_and_the_write_is_postponed()
    {
        var entry = _log.Chain(Ann, "item")[0];
        _log.Offer(Ann, entry);
        Repeat(8, () =>
        {
            _log.Write("item");
            _log.Approve();
        });
        Assert.Equal([entry.Hash], Postponed);
        Assert.Contains("must not write the item", Assert.Single(_log.Effects.OfType<ObjectEffect.Warn>()).Message);
    }

    [Fact]
    public void If_a_writers_key_is_revoked_during_the_server_check_its_remaining_writes_are_refused()
    {
        _log.Offer(Ann, _log.Chain(Ann, "1", "2", "3"));
        _log.Approve();
        _log.ChangeRights(new CapabilityMessages.Revoke(Ann.KeyId, WriterMessages.Permission));
        _log.Approve();
        Assert.Equal(["1"], _log.Texts);
        Assert.True(Assert.Single(_log.Sent).Round is { IsKeyRetired: true, Refusals.Count: 2 });
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void Writes_based_on_a_refused_write_are_refused_with_it_until_the_server_check_fails(bool passes)
    {
        var chain = _log.Chain(Ann, Numbers(202));
        _log.Offer(Ann, chain);
        Repeat(200, () => _log.Refuse("The job is closed."));
        if (passes) Repeat(2, _log.Approve);
        else _log.Fail();

        Assert.Equal(chain[..200].Select(entry => entry.Hash), Assert.Single(_log.Sent).Round.Refusals.Select(refusal => refusal.Entry));
        Assert.Equal([chain[0].Hash], _log.Results.SelectMany(result => result.Declined));
        Assert.Empty(_log.Texts);
        Assert.False(_log.Machine.MustStayLoaded);
    }

    [Fact]
    public void A_batch_of_server_refusals_with_long_reasons_is_sent_in_parts_that_each_fit_into_a_64_KiB_message()
    {
        _log.Offer(Ann, _log.Chain(Ann, Numbers(100)));
        while (_log.Sent.Count == 0) _log.Refuse(new('€', 100_000));
        Assert.All(_log.Sent, sent => Assert.InRange(sent.Round.ToBytes().Length, 1, 64 << 10));
        Assert.Equal(100, _log.Sent.Sum(sent => sent.Round.Refusals.Count));
        Assert.Same(_log.Sent[^1].Round, Assert.Single(_log.Sent, sent => !sent.Round.HasMore).Round);
    }

    [Fact]
    public void A_forged_entry_is_never_shown_to_the_app_even_as_a_descendant()
    {
        var chain = _log.Chain(Ann, "1", "2");
        _log.Offer(Bob, Forge(chain[0]), chain[0], Forge(chain[1]));
        _log.Refuse();
        Assert.Equal(["1"], _log.Asked);
        Assert.Equal(RejectCode.BadSignature, Assert.Single(_log.Results.SelectMany(result => result.Refused)).Why.Code);

        static Entry Forge(Entry entry) => Entry.Make(((Literal.Map)entry.Payload).With("value", "forged"), entry.Header.PrevEntryHashes);
    }

    [Fact]
    public void A_refused_write_that_is_sent_again_after_a_restart_gets_the_same_refusal_without_a_server_check()
    {
        var chain = _log.Chain(Ann, "1");
        _log.Offer(Ann, chain);
        _log.Refuse("Sold out.");
        _log.Restart();
        _log.Offer(Bob, chain);

        Assert.Single(_log.Asked);
        Assert.Equal([Ann.KeyId, Bob.KeyId], _log.Sent.Select(sent => sent.Device));
        Assert.Equal([new(chain[0].Hash, "1", "Sold out.")], _log.Sent[1].Round.Refusals);
    }

    [Fact]
    public void A_refusal_is_not_sent_until_it_is_known_to_be_stored()
    {
        var chain = _log.Chain(Ann, "1");
        _log.Offer(Ann, chain);
        _log.Journal.LosesSettingResponses = true;
        _log.Refuse();
        Assert.Empty(_log.Sent);
        Assert.Equal([chain[0].Hash], Postponed);

        _log.Journal.LosesSettingResponses = false;
        _log.Offer(Ann, chain);
        Assert.Single(_log.Sent);
        Assert.Single(_log.Asked);
    }

    [Fact]
    public void A_node_that_no_longer_owns_the_object_sends_no_refusal()
    {
        _log.Restart(requireOwnership: () => throw new JournalException(JournalFault.Fenced, "another node has it"));
        _log.Offer(Ann, _log.Chain(Ann, "1"));
        _log.Refuse();
        Assert.Empty(_log.Sent);
    }

    [Fact]
    public void A_device_that_has_filled_its_quota_of_stored_refusals_keeps_the_old_ones_and_has_new_writes_refused()
    {
        ContentHash id = ContentHash.Of([0]), refused = ContentHash.Of([1]), next = ContentHash.Of([2]);
        RefusalRound round = new([new(refused, "", "No.")], IsKeyRetired: false);
        new RefusalStore(_log.Journal, id, bytesPerKeyMax: 100).Add(Ann.KeyId, [round], DateTimeOffset.UnixEpoch);

        var store = new RefusalStore(_log.Journal, id, bytesPerKeyMax: 100);
        Assert.Equal("No.", store.Find(Ann.KeyId, refused)!.Refusals[0].Reason);
        Assert.StartsWith("Too many", store.Find(Ann.KeyId, next)!.Refusals[0].Reason);
        Assert.Null(store.Find(Bob.KeyId, next));
    }

    [Fact]
    public void The_refusals_after_a_time_leave_out_earlier_ones_and_those_of_other_authors()
    {
        ContentHash early = ContentHash.Of([1]), late = ContentHash.Of([2]), later = ContentHash.Of([3]), bobs = ContentHash.Of([4]);
        var store = new RefusalStore(_log.Journal, ContentHash.Of([0]));
        Refuse(Ann.KeyId, time: 10, early);
        Refuse(Ann.KeyId, time: 30, late, later);
        Refuse(Bob.KeyId, time: 30, bobs);

        Assert.Equal([late, later], store.RefusedAfter(Ann.KeyId, 20));

        void Refuse(KeyId author, long time, params ContentHash[] entries)
        {
            RefusalRound round = new([.. entries.Select(entry => new EntryRefusal(entry, "", "No."))], IsKeyRetired: false);
            store.Add(author, [round], DateTimeOffset.FromUnixTimeMilliseconds(time));
        }
    }

    [Fact]
    public void A_server_check_that_fails_with_an_error_postpones_all_writes_of_that_device_and_of_no_other()
    {
        Entry[] branches = [.. _log.Chain(Ann, "a1"), .. _log.Chain(Ann, "a2")];
        _log.Offer(Ann, branches);
        _log.Offer(Bob, _log.Chain(Bob, "b1"));
        _log.Fail();
        _log.Approve();
        Assert.Equal(branches.Select(entry => entry.Hash), Postponed);

        _log.Offer(Ann, branches);
        Repeat(2, _log.Approve);
        Assert.Equal(["b1", "a1", "a2"], _log.Texts);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void The_result_of_a_server_check_is_ignored_if_the_object_was_closed_for_a_handover_meanwhile(bool approves)
    {
        _log.Offer(Ann, _log.Chain(Ann, "1"));
        _log.Machine.Close();
        if (approves) _log.Approve();
        else _log.Refuse();
        Assert.Empty(_log.Texts);
        Assert.Empty(_log.Sent);
    }

    [Fact]
    public void A_node_that_lacks_the_check_callback_accepts_no_writes_to_an_object_that_is_marked_as_checked()
    {
        var chain = _log.Chain(Ann, "1");
        _log.Restart(CheckedObjects.RequireUnchecked);
        CheckedObjects.Mark(new(_log.Journal), _log.Machine.Local.Replica.Id, isChecked: true);
        _log.Offer(Ann, chain);
        Assert.Empty(_log.Texts);

        CheckedObjects.Mark(new(_log.Journal), _log.Machine.Local.Replica.Id, isChecked: false);
        _log.Offer(Ann, chain);
        Assert.Equal(["1"], _log.Texts);
    }

    [Fact]
    public void A_write_that_had_to_wait_for_its_permissions_object_still_goes_through_the_server_check()
    {
        var chain = _log.Chain(Ann, "1");
        _log.HasPermissions = false;
        _log.Offer(Ann, chain);
        Assert.Equal([chain[0].Hash], Assert.Single(_log.Results).Deferred);

        _log.HasPermissions = true;
        _log.Machine.Judge(chain, from: "sync", sender: null);
        _log.Offer(Ann, chain);
        Assert.Equal(["1"], _log.Asked);
        Assert.Empty(_log.Texts);
    }

    [Fact]
    public void Only_writes_that_a_server_receipt_proves_were_already_accepted_skip_the_check_also_after_a_restart()
    {
        var chain = _log.Chain(Ann, "1", "2", "3", "above");
        var beside = _log.Chain(Ann, "beside")[0];
        ShowReceipt(chain[2]);
        _log.Restart();
        _log.Offer(Bob, [.. chain, beside]);

        SendHeaders(chain[2], beside);
        Assert.Empty(_log.Texts);
        Assert.Equal([chain[1].Hash], _log.Results.Last().WantedHeaders!.Value.Start);
        SendHeaders(chain[1], chain[0]);
        Assert.Equal(["1", "2", "3"], _log.Texts);
        _log.Refuse();
        Assert.Equal(["above", "beside"], _log.Asked);
    }

    [Fact]
    public void A_write_is_not_refused_if_proof_that_the_server_had_already_accepted_it_arrives_during_its_check()
    {
        var chain = _log.Chain(Ann, "1", "2");
        _log.Offer(Bob, chain[0]);
        ShowReceipt(chain[1]);
        _log.Refuse();
        SendHeaders(chain[1]);
        Assert.Equal(["1"], _log.Texts);
        Assert.Empty(_log.Sent);
    }

    [Fact]
    public void After_a_server_restore_writes_are_checked_only_once_their_device_says_that_it_lacks_the_lost_history()
    {
        var chain = _log.Chain(Bob, "new");
        ShowReceipt(_log.Chain(Ann, "lost")[0]);
        _log.Offer(Bob, chain);
        _log.Machine.OnHeaders(new(Bob.KeyId, null));
        Assert.Equal([chain[0].Hash], Postponed);

        _log.Offer(Bob, chain);
        Assert.Empty(_log.Asked);
        SendHeaders();
        Assert.Equal(["new"], _log.Asked);
    }

    private int Commits => _log.Effects.OfType<ObjectEffect.Store>().Count();

    private IEnumerable<ContentHash> Postponed => _log.Results.SelectMany(result => result.Postponed);

    private void ShowReceipt(Entry head) => _log.Machine.Submit(new ObjectProtocol.ShowReceipt(Bob.KeyId, Position.Of(head.Hash)), "socket");

    private void SendHeaders(params Entry[] entries) => _log.Machine.OnHeaders(new(Bob.KeyId, [.. entries.Select(entry => entry.Header)]));

    private static string[] Numbers(int count) => [.. Enumerable.Range(0, count).Select(number => $"{number}")];

    private static void Repeat(int times, Action action)
    {
        for (int i = 0; i < times; i++) action();
    }
}
