using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login.Replay;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The server downloads only the files of present items. So a device must not wait for it to save any other file.</summary>
public sealed class RemovedFileTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("remove the item"), InlineData("remove the photo"), InlineData("replace the photo")]
    public async Task A_photo_that_was_attached_and_removed_offline_does_not_stay_unsaved(string change)
    {
        await using var server = await StartAsync(isChecked: false);
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var parts = await ann.MapAsync<Part>(Map);
        // The first file starts a scan of everything, which would also find the removal.
        await parts.PutAsync("first", new("valve", Photo: await ann.AttachAsync(50)));
        await ann.SavedAsync(Map);
        await ann.LeaveAsync();
        await parts.PutAsync("job", new("pump", Photo: await ann.AttachAsync(60)));
        await ann.WhenAsync(state => state.Unsaved == 2, Map);

        var replacement = change == "replace the photo" ? await ann.AttachAsync(70) : null;
        if (change == "remove the item") await parts.RemoveAsync("job");
        else await parts.UpdateAsync("job", part => part with { Photo = replacement });
        await ann.ComeBackAsync(server);

        await ann.SavedAsync(Map);
        Assert.Equal(replacement?.Id, (await server.Parts().GetAsync("job"))?.Photo?.Id);
    }
}
