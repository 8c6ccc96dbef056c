using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>More was written side by side in a private object than an entry may name: whoever comes next can write all the same.</summary>
public sealed class ManyPrivateTipsTests
{
    private static readonly SecretKey Identity = SecretKey.Generate(SystemRandom.Instance);

    [Fact]
    public void An_encrypted_object_with_too_many_concurrent_branches_merges_them_over_several_writes()
    {
        var create = Entry.Make(new DeviceUser(new MemoryJournal(), Identity).Seal(CounterPayloads.Create("c")), Position.Empty);
        var together = Copy(create);
        foreach (int _ in Enumerable.Range(0, 10))
        {
            var apart = Copy(create);
            Assert.Null(apart.Write([new CounterMessages.Increment(1)], Identity).Refused);
            together.Import(Log(apart)[1..]);
        }
        Assert.Equal(10, together.Replica.Log.Frontier.Count);
        int writes = 0;
        for (; together.Replica.Log.Frontier.Count > 1; writes++) Assert.Null(together.Write([new CounterMessages.Increment(1)], Identity).Refused);
        Assert.InRange(writes, 2, 10);
        Assert.All(Log(together), entry => Assert.InRange(entry.Header.PrevEntryHashes.Count, 0, TipsMax));
        var (said, at) = together.ContentsAt(together.Replica.Log.FrontierVersion)!.Value;
        Assert.Equal(10 + writes, (long)((ReplicatedCounter)said).View(at).Total);
    }

    [Fact]
    public void A_write_to_an_encrypted_object_with_too_many_concurrent_branches_always_includes_the_branch_that_removes_a_user()
    {
        var create = Entry.Make(new DeviceUser(new MemoryJournal(), Identity).Seal(CounterPayloads.Create("c")), Position.Empty);
        var together = Copy(create);
        for (int i = 0; i < 10; i++)
        {
            var apart = Copy(create);
            var taking = new AccessChange.Takes(SecretKey.Generate(SystemRandom.Instance).KeyId.ToString(), Right.Read);
            IObjectCommand command = i == 5 ? new MemberMessages.Decide(taking) : new CounterMessages.Increment(1);
            Assert.Null(apart.Write([command], Identity).Refused);
            together.Import(Log(apart)[1..]);
        }
        var log = together.Replica.Log;
        int removal = Enumerable.Range(1, log.Count - 1).Single(entry => ((Literal.Map)Log(together)[entry].Payload).Has("change"));
        Assert.Null(together.Write([new CounterMessages.Increment(1)], Identity).Refused);
        Assert.True(log.Precedes(removal, log.Count - 1));
    }

    private static LocalObject Copy(Entry create)
    {
        var journal = new MemoryJournal();
        var payloads = new PayloadStore(create.Hash, journal, 1 << 20);
        var copy = new LocalObject(ReplicaStorage.Load(create.Hash, journal, payloads, TypeRegistry.BuiltIn, NoForeignObjects.Instance, SystemRandom.Instance), payloads, TipsMax)
        {
            ReadsUnstored = true, DecryptionKey = Identity,
        };
        copy.Import([create]);
        return copy;
    }

    private static Entry[] Log(LocalObject of) => [.. of.ReadLog(new ObjectProtocol.GetLog(0, 1_000)).Entries];

    private const int TipsMax = 3;
}
