using Hhs.Actors.Journal;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests.Journal;

/// <summary>Nodes start together on an app's own store, which has no conditional write.</summary>
public sealed class FirstStartTests
{
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public Task Three_nodes_get_one_name_for_the_store_in_any_order_of_their_calls() => AssertAgreementAsync(StoreName.ReadOrCreate, seeds: 100);

    [Fact(Timeout = Hang.Test)]
    public Task Three_nodes_get_one_address_at_a_blind_relay() =>
        AssertAgreementAsync(journal => $"{BlindRelaySecrets.AddressOf(_identity.KeyId, new(_identity.KeyId.Hash, new("ws://127.0.0.1:1")), journal)}", 5);

    [Fact]
    public void A_slow_node_keeps_the_user_that_another_node_has_created_meanwhile()
    {
        using var store = new MemoryJournal();
        PublicKey? first = null;
        var slow = HookedJournal.Of<IJournal>(store, call =>
        {
            if (IsWrite(call)) first ??= new DeviceUser(store, _identity).GetOrCreate().Card.Person;
        });

        var second = new DeviceUser(slow, _identity).GetOrCreate().Card.Person;

        Assert.Equal(first, second);
        Assert.Empty(store.Settings(StoreKeys.Agreement));
    }

    [Fact]
    public void Erasing_the_recovery_phrase_also_deletes_the_copy_that_a_crashed_node_has_left()
    {
        using var store = new MemoryJournal();
        var crashing = HookedJournal.Of<IJournal>(store, call =>
        {
            if (call is [string, null] && store.TryGetSetting(StoreKeys.Person, out _)) throw new IOException("the node has crashed");
        });
        Assert.Throws<IOException>(() => new DeviceUser(crashing, _identity).GetOrCreate());
        Assert.NotEmpty(store.Settings(StoreKeys.Agreement));

        new DeviceUser(store, _identity).ErasePhrase();

        Assert.Empty(store.Settings(StoreKeys.Agreement));
    }

    [Fact]
    public void A_store_that_loses_its_settings_fails_the_call()
    {
        using var store = new MemoryJournal();
        var forgetful = HookedJournal.Of<IJournal>(store, _ =>
        {
            foreach (var (name, _) in store.Settings("")) store.PutSetting(name, null);
        });

        Assert.Throws<JournalException>(() => StoreName.ReadOrCreate(forgetful));
    }

    private static bool IsWrite(object?[] call) => call is [string, ReadOnlyMemory<byte> { IsEmpty: false }];

    private static async Task AssertAgreementAsync(Func<IJournal, string> readOrCreate, int seeds)
    {
        for (int seed = 0; seed < seeds; seed++)
        {
            using var store = new MemoryJournal();
            using var interleaving = new Interleaving(seed);

            string[] values = await interleaving.RunAsync<IJournal>(store, nodes: 3, readOrCreate);

            Assert.True(values.All(readOrCreate(store).Equals), $"seed {seed}: {string.Join(", ", values)}");
            Assert.Single(store.Settings(""));
        }
    }
}
