using Hhs.Peer;

namespace Hhs.BoardApp;

/// <summary>A device that uses the board <c>shared</c>.</summary>
internal static class BoardDevice
{
    public static async Task RunAsync(string folder, Uri server, string user)
    {
        await using var hhs = new HhsPeer { Folder = folder, Server = server, Token = _ => Task.FromResult<string?>(user) };
        var board = hhs.Map(Name, CardJson.Default.Card);
        while (await Console.In.ReadLineAsync() is { } line)
        {
            Console.WriteLine(line.Split(' ') switch
            {
                ["save", .. var titles] => await SaveAsync(titles),
                ["show"] => string.Join(' ', (await board.ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal)),
                ["other-server"] => (await hhs.SyncStatesAsync(Name).FirstAsync(state => state.Status == SyncStatus.OtherServer)).Trouble,
                _ => $"no such command: {line}",
            });
        }

        // Returns the titles of all cards that the server has rejected so far.
        async Task<string> SaveAsync(string[] titles)
        {
            foreach (string title in titles) await board.PutAsync(title, new(title));
            await hhs.SyncStatesAsync(Name).FirstAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 });
            return string.Join(' ', (await hhs.RejectedAsync(Name, CardJson.Default.Card)).Select(write => write.Key));
        }
    }

    private const string Name = "boards/shared";
}
