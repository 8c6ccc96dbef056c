using Hhs.Actors.Node;
using Hhs.Bench.Peers;
using Hhs.Protocols.Sync;

namespace Hhs.Bench.RuledSpaces;

/// <summary>Counts the bytes of a space with rules whose guests join by one link, through one relay, and then all post at once.</summary>
internal sealed class CrowdScenario(TextWriter output, string folder, string relay, ByteRelay line) : IAsyncDisposable
{
    private readonly List<CrowdMember> _online = [];
    private CrowdMember? _sealer;

    public static async Task RunAsync(TextWriter output, int members, string founder, int peersMax)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(members, 2);
        if (founder is not ("away" or "online")) throw new ArgumentException($"FOUNDER must be 'away' or 'online', not '{founder}'");
        var folder = Directory.CreateTempSubdirectory("hhs-bench-");
        try
        {
            using var line = new ByteRelay(to: 0);
            string url = $"ws://127.0.0.1:{line.Port}";
            string settings = peersMax == 0 ? "hhs {}" : $"hhs.sync.peers-max = {peersMax}";
            using var relay = await OwnRelay.StartAsync(folder.FullName, settings, "--announce", url);
            string[] keyAndUrl = $"{relay.Address}".Split('@');
            line.TargetPort = new Uri(keyAndUrl[1]).Port;
            await using var crowd = new CrowdScenario(output, folder.FullName, $"{keyAndUrl[0]}@{url}", line);
            string link = await crowd.FoundAsync(members, staysOnline: founder == "online");
            await crowd.MeasureGrowthAsync(members, link);
            await crowd.MeasureBurstAsync(members, link);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _online) await member.DisposeAsync();
    }

    private Task<CrowdMember> OpenAsync(int number, string? link) => CrowdMember.OpenAsync(Path.Combine(folder, $"{number}"), relay, link);

    private async Task<string> FoundAsync(int members, bool staysOnline)
    {
        var founder = await OpenAsync(1, link: null);
        string link = await founder.Space.InviteAsync(MemberRight.Write, uses: members);
        await founder.PostAsync();
        if (staysOnline) _online.Add(_sealer = founder);
        else await founder.DisposeAsync();
        return link;
    }

    // Each guest joins, posts twice and leaves. Her first post can carry her keys, so the second is measured.
    private async Task MeasureGrowthAsync(int members, string link)
    {
        output.WriteLine("| members | a post, bytes | against two members (aim: at most 2) | log, KB | for each member |");
        output.WriteLine("|---:|---:|---:|---:|---:|");
        double? postOfTwo = null;
        for (int number = 2; number <= members; number++)
        {
            await using var guest = await OpenAsync(number, link);
            await guest.PostAsync();
            bool isMeasured = number == 2 || number == members || number % Math.Max(members / 4, 1) == 0;
            if (isMeasured && _sealer is not null) await SettleAsync([guest, _sealer]);
            int post = await guest.CountEntriesAsync();
            await guest.PostAsync();
            if (!isMeasured) continue;
            int[] sizes = await guest.EntrySizesAsync();
            postOfTwo ??= sizes[post];
            double log = sizes.Sum() / 1e3;
            output.WriteLine($"| {number} | {sizes[post]} | {sizes[post] / postOfTwo:0.00} | {log:0} | {log / number:0.0} |");
        }
    }

    private async Task MeasureBurstAsync(int members, string link)
    {
        for (int number = 2; number <= members; number++) _online.Add(await OpenAsync(number, link));
        await SettleAsync(_online);
        var reader = _online[^1];
        int entries = await reader.CountEntriesAsync(), posts = await reader.Posts.CountAsync();
        long before = line.BytesUp;

        await Task.WhenAll(_online.Select(member => member.PostAsync()));
        await SettleAsync(_online);
        double untilDelivered = (line.BytesUp - before) / 1e3;
        await Task.Delay(TimeUntilRest);

        double uploaded = (line.BytesUp - before) / 1e3;
        if (await reader.Posts.CountAsync() != posts + _online.Count) throw new InvalidOperationException("a post is missing");
        int[] added = (await reader.EntrySizesAsync())[entries..];
        double size = added.Sum() / 1e3;
        output.WriteLine($"A burst of {_online.Count} posts adds {added.Length} entries of {size:0.0} KB.");
        output.WriteLine($"It uploads {untilDelivered:0.0} KB until all have the posts.");
        output.WriteLine($"Until the group is at rest, it uploads {uploaded:0.0} KB, which is {uploaded / size:0.00} times the entries (aim: at most 2).");
    }

    // Waits until all have the same number of entries, twice in a row.
    private async Task SettleAsync(List<CrowdMember> members)
    {
        for (int agreed = -1; ; await Task.Delay(TimeSpan.FromSeconds(2)))
        {
            bool isSealed = _sealer is null || (await _sealer.Space.SealerAsync()).Unsealed == 0;
            int[] counts = await Task.WhenAll(members.Select(member => member.CountEntriesAsync()));
            if (isSealed && counts.All(count => count == agreed)) return;
            agreed = counts.Min();
        }
    }

    // A missing receipt is made up for by the second keep-alive after the last write.
    private static readonly TimeSpan TimeUntilRest = (2 * SyncSettings.Default.KeepAliveEvery) + TimeSpan.FromSeconds(5);
}
