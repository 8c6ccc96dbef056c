using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Node;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A device's socket and its collection are on different instances, and messages between the two are lost.</summary>
[Trait("Category", "Long")]
public sealed class LostInstanceMessageTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_device_hears_of_a_change_a_refusal_a_lost_right_and_a_deletion_although_the_first_message_of_each_is_lost()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        var (loss, access) = (new MessageLoss(), Access.Write);
        using var folder = new DataFolder();
        using var instances = new PostgresInstances { AkkaSettings = LossySerializer.ConfigOf(loss), Configure = ShortenIntervals };
        await using var owner = await instances.StartAsync(NewServer(), folder);
        await owner.Boards["a"].PutAsync("old", new("old"));
        await using var other = await instances.StartAsync(NewServer(), folder, seed: owner);
        await using var ann = await UserDevice.LogInAsync(other, "ann");
        await ann.SaveAsync("saved");

        loss.LoseNext("ToSessions", "FromSessions");
        await owner.Boards["a"].PutAsync("new", new("new"));
        await ann.SeesAsync("new");
        await loss.LostAsync("ToSessions", "FromSessions");

        // The first report says that the write is held, and the one after the device's answer has the refusal.
        loss.LoseNext("CheckReported");
        int holds = 0;
        ann.Incoming = message =>
        {
            if (message is LoginMessage.Held && holds++ == 0) loss.LoseNext("CheckReported");
            return message;
        };
        await (await ann.OpenAsync()).PutAsync("refused", new("refused"));
        await ann.WhenAsync(state => state is { Refused.Count: 1, Unsaved: 0 });

        loss.LoseNext("UserChanged");
        access = Access.Read;
        await owner.Users.RefreshAsync("ann");
        await ann.WhenAsync(state => state.Access == Access.Read);

        loss.LoseNext("CollectionReplaced");
        await owner.Boards.DeleteAsync("a");
        await Eventually.Holds(async () => await ann.TitlesAsync() is [], "the device has the empty collection");

        await loss.LostAsync(MessageKinds.Login);

        TeamServer NewServer() => new()
        {
            Collections = hhs => hhs.AddMaps<Card>("boards").Check((Change<Card> change) => change.Key == "refused" ? "not this card" : null),
            Callback = () => access,
        };
    }

    private static void ShortenIntervals(WebApplicationBuilder builder)
    {
        builder.Configuration["Hhs:cluster:lost-after"] = "3s";
        builder.Configuration["Hhs:sync:keep-alive-every"] = "3s";
        builder.Services.Configure<HhsLoginOptions>(options => options.CheckEvery = TimeSpan.FromSeconds(3));
    }
}
