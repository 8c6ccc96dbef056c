using System.Text;
using Hhs.Login;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Recovery;

public sealed class DecisionListTests
{
    private readonly MemoryJournal _journal = new();
    private readonly TokenCipher _cipher = new(SecretKey.FromSeed(new byte[SecretKey.SeedBytes]));

    [Fact]
    public void A_job_that_forgets_many_collections_pushes_out_no_revocation_and_no_deletion()
    {
        Decision[] kept = [Add(DecisionKind.Revocation, "sam"), Add(DecisionKind.Deletion, "a")];
        for (int i = 0; i < 300; i++) Add(DecisionKind.Forgetting, $"{i}");

        Assert.All(kept, decision => Assert.True(Read().Contains(decision)));
        Assert.Equal(2 + DecisionList.Forgettings.CountMax, _journal.Settings("").Count);
    }

    [Fact]
    public void A_user_who_is_revoked_again_and_again_pushes_out_no_other_revocation()
    {
        var other = Add(DecisionKind.Revocation, "sam");
        var last = Enumerable.Range(1, DecisionList.Users.CountMax + 5).Select(time => Add(DecisionKind.Revocation, "eve", time)).ToList()[^1];

        Assert.True(Read().Contains(other));
        Assert.True(Read().Contains(last));
        Assert.Equal(DecisionList.Users.CountMax, _journal.Settings("").Count);
    }

    [Fact]
    public void A_digest_whose_decision_was_pruned_is_questioned_only_during_a_recovery()
    {
        Add(DecisionKind.Forgetting, "old");
        var digest = _cipher.DecryptDigest(Read().Digest)!;
        for (int i = 0; i < DecisionList.Forgettings.CountMax; i++) Add(DecisionKind.Forgetting, $"{i}");

        Assert.True(Read().Covers(digest, trustsPruned: true));
        Assert.False(Read().Covers(digest, trustsPruned: false));
    }

    [Fact]
    public void Records_of_all_kinds_have_one_length_and_no_changed_byte_passes()
    {
        string[] records = [.. Enum.GetValues<DecisionKind>().Select(kind => _cipher.Encrypt(Add(kind, "a")))];
        Assert.Single(records.DistinctBy(record => record.Length));
        Assert.Equal(Enum.GetValues<DecisionKind>(), records.Select(record => _cipher.DecryptRecord(record)!.Value.Kind));
        Assert.Null(_cipher.DecryptRecord(Read().Digest));

        byte[] bytes = Convert.FromBase64String(records[0]);
        for (int i = 0; i < bytes.Length; i++)
        {
            byte[] changed = [.. bytes];
            changed[i] ^= 1;
            Assert.Null(_cipher.DecryptRecord(Convert.ToBase64String(changed)));
        }
    }

    private RecentDecisions Read() => new(_journal, _cipher);

    private Decision Add(DecisionKind kind, string subject, long time = 1)
    {
        var decision = new Decision(kind, ContentHash.Of(Encoding.UTF8.GetBytes(subject)), time);
        DecisionList.Add(new(_journal), decision, DateTimeOffset.UnixEpoch);
        return decision;
    }
}
