using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.Types.Set;

public class SetReadingTests
{
    /// <summary>A store unpacks many payloads to read one, and has the next ones at hand.</summary>
    [Fact]
    public void Listing_a_set_reads_payloads_in_storage_order()
    {
        var payloads = new Recorder();
        var create = Entry.Make(SetPayloads.Create(new SetOptions { Seed = "reading" }), Position.Empty);
        var replica = Replica.Empty(create.Hash, payloads, TypeRegistry.BuiltIn);
        Admit(create);
        for (int i = 0; i < 100; i++) Admit(Entry.Make(SetPayloads.Add($"element {i}"), replica.Log.Frontier));
        payloads.Read.Clear();

        Assert.Equal(100, ReplicatedSet.In(replica.Object!)!.View(replica.Log.FrontierVersion).Elements().Count());
        Assert.Equal(Enumerable.Range(1, 100), payloads.Read.Select(name => replica.Log.TryIndex(name, out int number) ? number : -1));

        void Admit(Entry entry)
        {
            payloads.All.Add(entry.Hash, (Literal.Map)entry.Payload);
            Assert.IsType<Judgement.Admitted>(replica.Admit(entry));
        }
    }

    private sealed class Recorder : IPayloadSource
    {
        public Dictionary<ContentHash, Literal.Map> All { get; } = [];

        public List<ContentHash> Read { get; } = [];

        public Literal.Map PayloadOf(ContentHash entry)
        {
            Read.Add(entry);
            return All[entry];
        }
    }
}
