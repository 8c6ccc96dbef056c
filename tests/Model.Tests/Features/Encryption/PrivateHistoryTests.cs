using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>Random histories of a private text: people write, let others in and out, and hear of each other late or never.</summary>
public sealed class PrivateHistoryTests
{
    [Theory]
    [Trait("Category", "Long")]
    [InlineData(0)]
    [InlineData(100)]
    public void Members_of_an_encrypted_object_with_all_entries_of_a_random_history_see_the_same_rights_and_text(int first)
    {
        int readers = Enumerable.Range(first, 25).Sum(Run);
        Assert.True(readers > 40, $"{readers} readers");
    }

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(1_000)]
    public void Members_of_an_encrypted_object_with_all_entries_see_the_same_rights_and_text_in_hundreds_of_random_histories(int first)
    {
        int count = Edition.Of(400, small: 80), readers = Enumerable.Range(first, count).Sum(Run);
        Assert.True(readers > count * 7 / 4, $"{readers} readers");
    }

    // Answers how many read all of it in the end.
    private static int Run(int seed)
    {
        var random = new Random(seed);
        MemberSecret[] people = [.. Enumerable.Range(0, 4).Select(i => Member.SecretOf($"{seed} person {i}"))];
        var (create, first) = Member.Begin($"{seed} device 0", people[0], random.Next(2) == 0 ? [people[1]] : []);
        var oracle = new PrivateOracle(first.Outer.Id, create);
        List<Member> all = [.. Enumerable.Range(0, 6).Select(i => new Member($"{seed} device {i}", people[i % 4], create)
        {
            Written = CompareVerdicts, ComparesKeepers = i < 2,
        })];
        first = all[0];
        var links = new List<MemberSecret>();
        for (int step = 0; step < 40; step++)
        {
            var who = all[random.Next(2) * random.Next(all.Count)];   // the first one may do everything
            var other = all[random.Next(all.Count)];
            switch (random.Next(28))
            {
                case < 10: if (who.Contents.Object is not null) who.Say($"{step % 10}"); break;
                case < 17: who.Hear(other); break;
                case < 20: who.Decide(new AccessChange.GrantRight(other.Person.Id, (Right)random.Next(1, 4)), new AccessChange.AddDevice(other.Card)); break;
                case 20: who.Decide(new AccessChange.AddDevice(other.Card)); break;
                case 21: who.Decide(new AccessChange.Takes(other.Person.Id, (Right)random.Next(1, 4))); break;
                case 22: who.Decide(new AccessChange.Strikes(DeviceRevocation.Create(other.Person, other.Id))); break;
                case 23:
                    links.Add(Member.SecretOf($"{seed} link {step}"));
                    who.Decide(who.Opening(links[^1], (Right)random.Next(1, 3)));
                    break;
                case 24 when links.Count > 0: who.Decide(new AccessChange.Closes(links[random.Next(links.Count)].Id)); break;
                case > 24 when links.Count > 0: other.Decide(other.Joining(links[random.Next(links.Count)], (Right)random.Next(1, 3))); break;
                default: if (who.Replica.Log.Count > 1) who.Decide(new AccessChange.UndoEntry(who.Replica.Log.HashOf(random.Next(1, who.Replica.Log.Count)))); break;
            }
        }
        foreach (var one in all) one.Hear([.. all]);
        foreach (var one in all) one.Hear([.. all]);   // each has what the last one had
        Assert.All(all, one => Assert.Equal(first.Replica.Log.Frontier, one.Replica.Log.Frontier));
        Assert.All(all, one => Assert.Equal(RightsOf(first), RightsOf(one)));
        CompareRights();
        // Who reads now and lacks a key is given it by the next who writes, or because he asks for it.
        for (int rounds = 0, written = 1; seed % 4 == 0 && written > 0; rounds++)
        {
            written = 0;
            foreach (var one in all) written += one.Tend();
            foreach (var one in all.Concat(all)) one.Hear([.. all]);
            Assert.True(rounds < 6, $"seed {seed}: members ask and answer on and on");
        }
        foreach (var one in all.Where(_ => seed % 4 != 0))
        {
            if (one.Contents.Object is null || one.Say("!") is not null) continue;
            foreach (var other in all) other.Hear(one);
        }
        Member[] readers = [.. all.Where(one => one.Outer.JudgeFrom(one.Replica.Log.FrontierVersion)
            .Of(one.Id, one.Replica.Log.FrontierVersion) >= Right.Read && one.Text.Length > 0)];
        int[] waiting = [.. readers.Select(one => one.Contents.Waiting)];
        Assert.True(waiting.Length == 0 || waiting.Max() == 0
            || waiting.Min() > 0, $"seed {seed}: waiting for keys that others have: {string.Join(' ', waiting)}");
        string[] texts = [.. readers.Select(one => one.Text).Distinct()];
        Assert.True(texts.Length <= 1, $"seed {seed}: {string.Join(" / ", texts)}");
        CompareRights();
        return readers.Length;

        void CompareVerdicts(Entry entry, string? refusal)
        {
            bool isAdmitted = oracle.Admits((Literal.Map)entry.Payload, entry.Header.PrevEntryHashes);
            Assert.True(isAdmitted == refusal is null, $"seed {seed}: {refusal ?? "admitted"}, and not by the oracle: {entry.Payload}");
            if (isAdmitted) oracle.Add(entry.Hash, (Literal.Map)entry.Payload, entry.Header.PrevEntryHashes);
        }

        void CompareRights() => Assert.Equal((seed, null), (seed, oracle.Difference(first.Outer)));
    }

    private static string RightsOf(Member member)
    {
        var at = member.Replica.Log.FrontierVersion;
        var persons = member.Outer.Owners.Keys.Concat(member.Outer.Scope.TagsWithKey(PrivateTags.RightOf(Right.Read)).Select(tag => tag.Value));
        var judge = member.Outer.JudgeFrom(at);
        return string.Join(' ', persons.Distinct().Order(StringComparer.Ordinal).Select(person => $"{ContentHash.Parse(person).Short} {judge.OfPerson(person, at)}"));
    }
}
