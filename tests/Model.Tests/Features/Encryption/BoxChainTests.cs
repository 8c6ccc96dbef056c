using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>A recovery phrase on paper cannot ask for a key. A false box keeps it out only until the box's author is removed.</summary>
public class BoxChainTests
{
    private readonly MemberSecret _ann = Member.SecretOf("ann");
    private readonly Literal.Map _create;
    private readonly Member _laptop, _bob, _eve;

    public BoxChainTests()
    {
        (_create, _laptop) = Member.Begin("laptop", _ann);
        (_bob, _eve) = (new("bob's phone", Member.SecretOf("bob"), _create), new("eve's phone", Member.SecretOf("eve"), _create));
        foreach (var member in (Member[])[_bob, _eve])
            Assert.Null(_laptop.Decide(new AccessChange.GrantRight(member.Person.Id, Right.Write), new AccessChange.AddDevice(member.Card)));
        Assert.Null(_laptop.Say("a"));
    }

    [Fact]
    public void A_recovery_phrase_decrypts_everything_after_the_member_who_sent_it_a_false_key_is_removed()
    {
        _laptop.Hear(GiveFalsely(_ann.Id));
        ChangeKey();
        ChangeKey();
        Assert.Null(_laptop.Say("b"));
        Assert.Equal("a", TextOfPhrase());
        Remove(_eve);
        Assert.Null(_laptop.Say("c"));
        Assert.Equal("abc", TextOfPhrase());
    }

    [Fact]
    public void Answering_the_key_request_of_a_device_also_gives_the_key_to_the_recovery_phrase()
    {
        _bob.Hear(GiveFalsely(_ann.Id, _laptop.Id));
        Assert.Null(_laptop.Forge(_laptop.Replica.Log.Frontier, ("change", new Literal.Array(Taking.ToLiteral()))));
        _bob.Hear(_laptop);   // so Bob makes a new key, in boxes that rest on Eve's
        Assert.Null(_bob.Say("b"));
        _laptop.Hear(_bob);
        Remove(_eve);
        Assert.Equal(1, _laptop.Tend());
        _bob.Hear(_laptop);
        Assert.Equal(1, _bob.Tend());
        _laptop.Hear(_bob);
        Assert.Equal(("ab", "ab"), (_laptop.Text, TextOfPhrase()));
    }

    [Fact]
    public void Encrypted_key_copies_use_the_long_format_once_after_their_previous_author_is_removed_and_then_the_short_format()
    {
        _laptop.Hear(GiveFalsely(_ann.Id));
        ChangeKey();
        Remove(_eve);
        Assert.Equal([false, false], LastBoxes().Select(box => box.IsShort));
        ChangeKey();
        Assert.Equal([true, true], LastBoxes().Select(box => box.IsShort));
    }

    // Eve makes an epoch with a box for every reader, and nothing in some of them.
    private Member GiveFalsely(params string[] cheated)
    {
        _eve.Hear(_laptop);
        var (secret, log) = (Member.SecretOf("eve's phone"), _eve.Replica.Log);
        var salt = ContentHash.Of(BitConverter.GetBytes(log.Count));
        byte[] seed = secret.Derive("seed", salt.ToBytes());
        var epoch = Keyring.NameOf(seed, _eve.Id, salt);
        byte[] boxes = [.. KeyRecipient.At(_eve.Outer, log.FrontierVersion)
            .SelectMany(reader => KeyBox.CreateLong(secret, salt, reader, cheated.Contains(reader.Id.ToString()) ? new byte[32] : seed, epoch, _eve.Outer.Id))];
        Assert.Null(_eve.Forge(log.Frontier, ("keys", new EpochKeys(epoch, new Dictionary<ContentHash, ContentHash>(), null, [], boxes).ToLiteral())));
        return _eve;
    }

    private void ChangeKey() => Assert.Null(_laptop.Decide(Taking));

    private void Remove(Member member) => Assert.Null(_laptop.Decide(new AccessChange.Takes(member.Person.Id, Right.Read)));

    private IEnumerable<(uint Hint, bool IsShort, int From)> LastBoxes() => _laptop.Outer.EntryAt(_laptop.Replica.Log.Count - 1).Keys!.Boxes;

    private string TextOfPhrase()
    {
        var paper = new Member("paper", Member.SecretOf("nobody"), _create, _ann);
        paper.Hear(_laptop);
        return paper.Text;
    }

    private static readonly AccessChange Taking = new AccessChange.Takes(Member.SecretOf("nobody").Id, Right.Read);   // any taking has the key change
}
