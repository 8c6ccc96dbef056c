using Hhs.Hosting.Tests.Login;

namespace Hhs.Hosting.Tests.Released;

/// <summary>An app that was built with the previous release shares a checked board with one that was built today.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class MixedReleaseTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_released_and_a_new_device_see_each_others_writes_and_learn_of_their_own_refused_ones(bool isServerReleased)
    {
        string released = ReleasedProgram.BoardApp();
        using DataFolder store = new(), annsFolder = new(), bobsFolder = new();
        using var server = await BoardApp.StartServerAsync(isServerReleased ? released : BoardApp.Current, store.Path);
        using (var ann = BoardApp.StartDevice(released, annsFolder.Path, server, "ann"))
        using (var bob = BoardApp.StartDevice(BoardApp.Current, bobsFolder.Path, server, "bob"))
        {
            Assert.Equal("", await ann.AskAsync("show"));
            Assert.Equal("", await bob.AskAsync("save b1"));
            Assert.Equal("", await ann.AskAsync("save a1"));
            await ShowAsync("a1 b1", ann, bob);

            string[] rejected = await Task.WhenAll(ann.AskAsync("save a2 bad-a a3"), bob.AskAsync("save b2 bad-b b3"));
            Assert.Equal(["bad-a", "bad-b"], rejected);
            await ShowAsync("a1 a2 a3 b1 b2 b3", ann, bob);
        }

        // Both devices reconnect with their copies, and a further released device downloads the whole history.
        using var carlsFolder = new DataFolder();
        using var annAgain = BoardApp.StartDevice(released, annsFolder.Path, server, "ann");
        using var bobAgain = BoardApp.StartDevice(BoardApp.Current, bobsFolder.Path, server, "bob");
        using var carl = BoardApp.StartDevice(released, carlsFolder.Path, server, "carl");
        await Task.WhenAll(annAgain.AskAsync("save a4"), bobAgain.AskAsync("save b4"));
        await ShowAsync("a1 a2 a3 a4 b1 b2 b3 b4", annAgain, bobAgain, carl);
        Assert.Equal("a1 a2 a3 a4 b1 b2 b3 b4", await server.AskAsync("show shared"));
    }

    private static Task ShowAsync(string titles, params BoardApp[] devices) =>
        Task.WhenAll(devices.Select(device => Eventually.Holds(async () => await device.AskAsync("show") == titles, $"a device shows {titles}")));
}
