using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using static Hhs.Groups.Tests.Migrations.RuledTown;

namespace Hhs.Groups.Tests.Migrations;

/// <summary>Finality in a space with rules, against writers who base an entry on an old version and try many hashes.</summary>
public sealed class RuledSealTests
{
    private readonly RuledTown _town = new();

    private RuledDevice Olga => _town.Olga;

    private RuledDevice Max => _town.Max;

    private RuledDevice Ann => _town.Ann;

    private RuledDevice Eve => _town.Eve;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_back_dated_second_payment_wins_only_until_the_first_is_sealed_and_creates_no_time(bool isSealed)
    {
        var past = Eve.Heads;
        var first = Eve.Write(Payment(Eve, Ann, 120));
        _town.Sync();
        if (isSealed) Olga.Seal();
        var second = BackDate(Payment(Eve, Max, 120), past);
        Assert.Equal(isSealed ? ["live", "Not enough time."] : ["Not enough time.", "live"], new[] { first, second }.Select(Ann.VerdictOf));
        Assert.Equal(isSealed, Ann.Settled.IsFinal(first));
        Assert.Equal(0, Ann.Item("Accounts", Eve.Me)!["minutes"]);
    }

    [Theory]
    [InlineData(false, "live")]
    [InlineData(true, "Ask a moderator.")]
    public void A_dismissed_moderator_can_back_date_only_until_the_dismissal_is_sealed(bool isSealed, string verdict)
    {
        var past = AfterAPost();
        Olga.Transact(Delete("Moderators", Eve.Me));
        if (isSealed) Olga.Seal();
        Assert.Equal(verdict, Ann.VerdictOf(BackDate(Transaction(Delete("Posts", "p")), past)));
    }

    [Fact]
    public void A_removed_member_cannot_back_date_even_without_a_seal()
    {
        var past = AfterAPost();
        Max.Decide(new AccessChange.Takes(Eve.Me, Right.Read));
        Assert.Equal(MayNotWrite, Ann.VerdictOf(BackDate(Transaction(Delete("Posts", "p")), past)));
    }

    [Theory]
    [InlineData(false, "live")]
    [InlineData(true, MayNotWrite)]
    public void A_removed_sealer_can_back_date_until_she_is_replaced(bool isReplaced, string verdict)
    {
        _town.Appoint(Eve);
        var past = AfterAPost();
        Olga.Decide(new AccessChange.Takes(Eve.Me, Right.Read));
        if (isReplaced) _town.Appoint(Olga);
        Assert.Equal(verdict, Ann.VerdictOf(BackDate(Transaction(Delete("Posts", "p")), past)));
    }

    [Fact]
    public void A_sealer_who_contradicts_herself_makes_nothing_final_until_her_next_seal()
    {
        _town.Appoint(Eve);
        _town.Sync();
        var past = Eve.Heads;
        var first = Eve.Write(Payment(Eve, Ann, 120));
        Eve.Seal();
        var second = BackDate(Payment(Eve, Max, 120), past);
        Assert.False(Ann.Settled.IsFinal(first) || Ann.Settled.IsFinal(second));
        Assert.Equal(2, Ann.Unsealed);

        Eve.Seal();
        _town.Sync();
        Assert.Equal((0, 1), (Ann.Unsealed, Ann.Settled.EquivocationCount));
    }

    [Fact]
    public void A_removal_that_is_concurrent_with_a_seal_changes_no_final_verdict()
    {
        var payment = Eve.Write(Payment(Eve, Ann, 60));
        Olga.Hear(Eve);
        Olga.Seal();
        var later = Eve.Write(Payment(Eve, Ann, 10));
        Max.Decide(new AccessChange.Takes(Eve.Me, Right.Read));
        _town.Sync();
        Assert.Equal(["live", MayNotWrite], new[] { payment, later }.Select(Ann.VerdictOf));
    }

    [Fact]
    public void An_undone_removal_revives_only_the_transactions_that_are_not_final()
    {
        var removal = Max.Decide(new AccessChange.Takes(Eve.Me, Right.Read));
        var first = Eve.Write(Payment(Eve, Ann, 10));
        Olga.Hear(Max, Eve);
        Olga.Seal();
        var second = Eve.Write(Payment(Eve, Ann, 20));
        _town.Sync();
        Assert.Equal(MayNotWrite, Ann.VerdictOf(second));
        Olga.Decide(new AccessChange.UndoEntry(removal));
        _town.Sync();
        Assert.Equal([MayNotWrite, "live"], new[] { first, second }.Select(Ann.VerdictOf));
    }

    [Fact]
    public void Seals_and_appointments_of_other_devices_do_nothing()
    {
        var payment = Eve.Write(Payment(Eve, Ann, 10));
        Eve.Write(Appointment(Eve.Id));
        Eve.Seal();
        _town.Sync();
        Olga.Write(Appointment(Eve.Id));   // Even the owner's device needs her phrase.
        _town.Sync();
        Assert.Equal((Olga.Id, false, 1), (Ann.Space.SealerAt(Ann.Version), Ann.Settled.IsFinal(payment), Ann.Unsealed));
    }

    [Fact]
    public void A_replaced_sealers_fork_stays_without_effect_after_a_further_appointment()
    {
        _town.Appoint(Eve);
        _town.Sync();
        var past = Eve.Heads;
        var paid = Eve.Write(Payment(Eve, Ann, 120));
        Olga.Hear(Eve);
        _town.Appoint(Olga);
        BackDate(Payment(Eve, Max, 120), past);
        _town.Appoint(Max);
        _town.Sync();
        Assert.Equal(("live", true, Max.Id), (Ann.VerdictOf(paid), Ann.Settled.IsFinal(paid), Ann.Space.SealerAt(Ann.Version)));
    }

    [Fact]
    public void The_final_version_shows_only_sealed_transactions()
    {
        Olga.Write(Payment(Olga, Ann, 10));
        Olga.Seal();
        Olga.Write(Payment(Olga, Ann, 20));
        Assert.Equal(130, Olga.Space.MapAt("Accounts", Olga.Space.FinalVersionAt(Olga.Version))![Ann.Me]!["minutes"]);
        Assert.Equal(150, Olga.Item("Accounts", Ann.Me)!["minutes"]);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_long_log_gives_the_same_verdicts_although_an_appointment_ends_its_seals()
    {
        _town.Appoint(Eve);
        _town.Sync();
        var overdrawn = Eve.Write(Payment(Eve, Ann, 121));
        for (int i = 1; i <= 1_100; i++)
        {
            Eve.Transact(Post($"p{i}", Eve));
            if (i % 100 == 0) Eve.Seal();
        }
        var loaded = Eve.Reload();
        Assert.Equal((false, true), (loaded.VerdictOf(overdrawn)!.IsLive, loaded.IsFinal(overdrawn)));
        Assert.Equal(1_100, ((ItemMap)loaded.Member(GroupPayloads.MapId("Posts"))!).Count);

        Olga.Decide(new AccessChange.Takes(Eve.Me, Right.Write));
        _town.Appoint(Olga);
        Eve.Hear(Olga);
        loaded = Eve.Reload();
        Assert.False(loaded.IsFinal(overdrawn));
        Assert.Equal(0, ((ItemMap)loaded.Member(GroupPayloads.MapId("Posts"))!).Count);
    }

    private Position AfterAPost()
    {
        Ann.Transact(Post("p", Ann));
        _town.Sync();
        return Eve.Heads;
    }

    // Eve also seals her entry, in case she is the sealer in that version.
    private ContentHash BackDate(Literal.Map transaction, Position past)
    {
        var entry = Eve.Write(transaction, past, tries: 30);
        Eve.Write(SpacePayloads.Seal, Position.Of([entry]), tries: 30);
        _town.Sync();
        return entry;
    }
}
