namespace Hhs.Bench.GroupAims;

/// <summary>Guests who are online at one relay. Their founder has left.</summary>
internal sealed class Forum : IAsyncDisposable
{
    private readonly List<MemberApp> _guests = [];
    private int _posts;

    public IReadOnlyList<MemberApp> Guests => _guests;

    public static async Task<Forum> StartAsync(string relay, int guests, string folder)
    {
        var forum = new Forum();
        string invitation;
        await using (var founder = await OpenAsync(0, null)) invitation = await founder.InviteAsync(guests);
        for (int guest = 1; guest <= guests; guest++) forum._guests.Add(await OpenAsync(guest, invitation));
        return forum;

        Task<MemberApp> OpenAsync(int number, string? link) =>
            MemberApp.OpenAsync(new() { Folder = Path.Combine(folder, $"member-{number}"), Peers = [relay] }, link);
    }

    public int NextNumber() => _posts++;

    /// <summary>Lets each guest post once. A post reaches all before the next is written, so that no two share a message or a commit.</summary>
    public async Task PostInTurnAsync()
    {
        foreach (var author in _guests)
        {
            int number = NextNumber();
            await author.PostAsync(number);
            foreach (var reader in _guests) await reader.WhenShownAsync(number);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var guest in _guests) await guest.DisposeAsync();
    }
}
