using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.GatedLog;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The additions that a check gets in one call.</summary>
public sealed class AdditionRunTests : IDisposable
{
    private readonly GatedLog _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public void Applied_additions_are_admitted_without_a_check_and_the_rest_forms_the_next_run()
    {
        _log.OfferVerified(Ann, _log.Chain(Ann, "+1", "+2", "+3", "+4", "edit", "+5"));
        Assert.True(_log.Machine.MustStayLoaded);
        _log.Apply(2);
        Assert.Equal(["+1", "+2"], _log.Texts);
        _log.Apply(2);
        _log.Approve();
        _log.Approve();

        Assert.Equal([["+1", "+2", "+3", "+4"], ["+3", "+4"]], _log.Runs);
        Assert.Equal(["edit", "+5"], _log.Asked);
        Assert.Equal(6, _log.Texts.Length);
    }

    [Fact]
    public void The_additions_of_a_failed_run_are_checked_singly_also_when_their_device_offers_them_again()
    {
        var chain = _log.Chain(Ann, "+1", "+2", "+3");
        _log.OfferVerified(Ann, chain);
        _log.Apply(0);
        _log.Fail();
        _log.OfferVerified(Ann, chain);
        _log.Approve();
        _log.Refuse();

        Assert.Single(_log.Runs);
        Assert.Equal(["+1"], _log.Texts);
    }

    [Theory]
    [InlineData("forged"), InlineData("other author"), InlineData("other branch"), InlineData("same key"), InlineData("malformed"), InlineData("too large")]
    public void A_run_ends_before_an_entry_that_cannot_join_it(string kind)
    {
        var first = _log.Chain(Ann, "+1", "+2");
        var heads = Position.Of(first[^1].Hash);
        var third = kind switch
        {
            "forged" => Received(((Literal.Map)_log.Chain(Ann, heads, "+3")[0].Payload).With("value", "+forged"), heads),
            "other author" => _log.Chain(Bob, heads, "+3")[0],
            "other branch" => _log.Chain(Ann, Position.Of(first[0].Hash), "+3")[0],
            "same key" => _log.Chain(Ann, heads, "+1")[0],
            "malformed" => _log.Chain(Ann, heads, "+malformed")[0],
            _ => _log.Chain(Ann, heads, new string('+', AdditionRuns.BytesMax))[0],
        };

        _log.OfferVerified(Ann, [.. first, third]);

        Assert.Equal(["+1", "+2"], Assert.Single(_log.Runs));
    }

    [Fact]
    public void A_backlog_whose_signatures_are_not_verified_yet_forms_a_run_up_to_a_forged_entry()
    {
        string[] texts = [.. Enumerable.Range(1, AdditionRuns.BacklogMin - 1).Select(number => $"+{number}")];
        var signed = _log.Chain(Ann, texts);
        var heads = Position.Of(signed[^1].Hash);
        var forged = Received(((Literal.Map)_log.Chain(Ann, heads, "+last")[0].Payload).With("value", "+forged"), heads);

        _log.Offer(Ann, [.. signed, forged]);

        Assert.Equal(texts, Assert.Single(_log.Runs));
    }

    [Fact]
    public void A_run_has_a_limited_number_of_additions()
    {
        _log.OfferVerified(Ann, _log.Chain(Ann, [.. Enumerable.Range(0, AdditionRuns.EntriesMax + 2).Select(number => $"+{number}")]));
        _log.Apply(AdditionRuns.EntriesMax);

        Assert.Equal([AdditionRuns.EntriesMax, 2], _log.Runs.Select(run => run.Length));
    }

    [Fact]
    public void A_revoked_key_gets_no_run()
    {
        var chain = _log.Chain(Ann, "+1", "+2");
        _log.ChangeRights(new CapabilityMessages.Revoke(Ann.KeyId, WriterMessages.Permission));

        _log.OfferVerified(Ann, chain);

        Assert.Empty(_log.Runs);
        Assert.True(Assert.Single(_log.Sent).Round.IsKeyRetired);
    }

    [Fact]
    public void An_applied_addition_counts_once_for_the_quota_and_is_admitted_even_if_that_is_used_up()
    {
        var quota = new Quota();
        _log.Restart(context => new ServerChecks(context, new(_log, quota)));
        _log.OfferVerified(Ann, _log.Chain(Ann, "+1", "+2", "+3"));
        _log.Apply(2);

        Assert.Equal(["+1", "+2"], _log.Texts);
        var expected = new Quota();
        expected.Add(_log.Machine.Local.Unstored);
        Assert.Equal(expected.Bytes, quota.Bytes);
    }

    [Fact]
    public void An_applied_addition_counts_for_the_quota_even_if_its_entry_is_never_admitted()
    {
        var quota = new Quota();
        _log.Restart(context => new ServerChecks(context, new(_log, quota)));
        _log.OfferVerified(Ann, _log.Chain(Ann, "+1", new string('+', 5000)));
        _log.ChangeRights(new CapabilityMessages.Revoke(Ann.KeyId, WriterMessages.Permission));
        _log.Apply(2);

        Assert.Empty(_log.Texts);
        Assert.True(quota.Bytes > 5000);
    }

    /// <summary>Has room until the first byte is counted.</summary>
    private sealed class Quota : IWriteQuota, IQuotaAccount
    {
        public long Bytes { get; private set; }

        public bool IsEnabled => true;

        public bool MayReturnData => false;

        public IMergeAccount Merges => throw new NotSupportedException();

        public IQuotaAccount Find(KeyId device, IJournal journal) => this;

        public bool RequestRoom(KeyId device, ContentHash objectId) => Bytes == 0;

        public void Add(long bytes) => Bytes += bytes;

        public void AddReturned(long bytes) => throw new NotSupportedException();
    }
}
