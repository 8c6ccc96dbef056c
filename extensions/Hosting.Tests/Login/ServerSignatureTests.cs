using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The signatures that a device verifies in its first sync.</summary>
public sealed class ServerSignatureTests
{
    // A short log comes whole with the answer to the opening, and a long one through the sync.
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(5)]
    [InlineData(1000)]
    public async Task A_new_device_verifies_the_signatures_from_its_server_only_with_the_full_check(int writes)
    {
        await using var server = await new TeamServer().StartAsync();
        await using var writer = await UserDevice.LogInAsync(server, "ann");
        var cards = await writer.OpenAsync();
        await Task.WhenAll(Enumerable.Range(0, writes).Select(i => cards.PutAsync($"{i}", new($"card {i}"))));
        await writer.SavedAsync();

        Assert.Equal(0, await CountSignaturesAsync(verifiesAll: false));
        Assert.InRange(await CountSignaturesAsync(verifiesAll: true), 1, int.MaxValue);

        async Task<int> CountSignaturesAsync(bool verifiesAll)
        {
            int count = 0;
            await using var device = await UserDevice.LogInAsync(server, "eve", verify: VerifyAsync);
            device.Peer.Replicas.VerifiesAllSignatures = verifiesAll;
            Assert.Equal(writes, (await device.TitlesAsync()).Length);
            return count;

            Task<IReadOnlyList<SignatureClaim>> VerifyAsync(IReadOnlyList<SignatureClaim> claims)
            {
                Interlocked.Add(ref count, claims.Count);
                return EntryIntake.VerifyInParallelAsync(claims);
            }
        }
    }
}
