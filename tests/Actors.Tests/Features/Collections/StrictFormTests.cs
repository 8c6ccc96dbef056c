using Hhs.Actors.Collections;

namespace Hhs.Actors.Tests.Collections;

/// <summary>Updates that compare the item's version, as the strict form of docs/data/forms.md does.</summary>
public sealed class StrictFormTests : TwoNodes
{
    private sealed record Product(string Name, decimal Price, [Version] string? Version = null);

    [Theory(Timeout = Hang.Test)]
    [InlineData(/* isPrivate */ false, /* isAddedAgain */ false)]
    [InlineData(/* isPrivate */ true, /* isAddedAgain */ false)]
    [InlineData(/* isPrivate */ false, /* isAddedAgain */ true)]
    public async Task An_update_that_compares_the_version_notices_a_write_between_the_comparison_and_its_own_write(bool isPrivate, bool isAddedAgain)
    {
        var node = await StartAsync();
        Task<IReplicatedMap<Product>> OpenAsync() => node.MapAsync<Product>("products", isPrivate);
        var (ann, bob) = (await OpenAsync(), await OpenAsync());
        var form = await ann.SaveAsync("ink", new("Ink", 1));
        var compared = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var overtaken = new ManualResetEventSlim();
        var slow = Task.Run(() => ann.UpdateAsync("ink", now =>
        {
            if (now.Version != form.Version) throw new InvalidDataException();
            compared.TrySetResult();
            overtaken.Wait(TestContext.Current.CancellationToken);
            return form with { Price = 2 };
        }));

        await compared.Task;
        if (isAddedAgain) await bob.RemoveAsync("ink");
        await bob.PutAsync("ink", form with { Name = "Red ink" });
        overtaken.Set();
        await Assert.ThrowsAsync<InvalidDataException>(() => slow);
        Assert.Equal(1, (await bob.GetAsync("ink"))!.Price);
    }
}
