using Hhs.Hosting.Tests.Login;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Generations;

public sealed class LandmarkTests
{
    private const string Name = "boards/a";

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Only_the_newest_generations_keep_their_landmarks_and_older_copies_are_not_asked_for_lost_writes()
    {
        await using var server = await new TeamServer().StartAsync();
        var former = new FormerGenerations(server.Node.Journal);
        await ForgetAsync(server, FormerGenerations.GenerationsMax);
        long[] numbers = [.. former.NumbersOf(Name).Order()];
        Assert.NotEmpty(former.LandmarksOf(Name, numbers[0])!);
        Assert.Equal(0, former.SettledOf(Name));

        await ForgetAsync(server, times: 2);
        Assert.Equal(FormerGenerations.GenerationsMax, former.NumbersOf(Name).Count());
        Assert.Equal(numbers[2], former.SettledOf(Name));
        Assert.NotEmpty(former.LandmarksOf(Name, numbers[2])!);
        Assert.Empty(former.LandmarksOf(Name, numbers[0])!);
        Assert.Null(former.LandmarksOf(Name, long.MaxValue));
    }

    private static async Task ForgetAsync(TeamServer server, int times)
    {
        for (int i = 0; i < times; i++)
        {
            await server.Boards["a"].PutAsync("card", new($"{i}"));
            await server.Boards.ForgetHistoryAsync("a");
        }
    }
}
