using Hhs.Login;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Sends one device the names that it should keep, for each family with <c>Keep</c>. All work runs in the device's request queue.</summary>
/// <remarks>A list is sent only when it has changed. If the app's callback fails, the device goes on with the list that it has.</remarks>
internal sealed partial class KeptLists(DeviceLink link, LoginSession session, RevokedLoginCloser revocation)
{
    private readonly Dictionary<string, HashSet<string>> _sent = new(StringComparer.Ordinal);   // By family.
    private bool _isRetryScheduled;

    public bool Contains(string name) => _sent.Values.Any(names => names.Contains(name));

    /// <summary>Asks the app for each list, and sends those that have changed.</summary>
    public async Task RefreshAsync()
    {
        if (!link.HasGreeted) return;
        // The lists travel together, so that the device requests their names together.
        var messages = new List<LoginMessage>();
        foreach (var family in link.Host.KeptFamilies)
        {
            try
            {
                messages.AddRange(await ReadIfChangedAsync(family).On(link.Loop));
            }
            catch (Exception failure)   // The app's callback can throw anything.
            {
                LogFailure(link.Host.Log, failure, family.Name, failure.Message);
                _sent.Remove(family.Name);
                messages.Add(new LoginMessage.Trouble($"{family.Name}/", "the server cannot list your collections now"));
                if (!_isRetryScheduled) _ = RetryAsync();
            }
        }
        await link.SendAsync(messages).On(link.Loop);
    }

    private async Task<IEnumerable<LoginMessage>> ReadIfChangedAsync(ServedName family)
    {
        await using var scope = link.Host.CreateScope();
        var names = await scope.GetKeptNamesAsync(link.Device.Claims, family).On(link.Loop);
        if (_sent.TryGetValue(family.Name, out var before) && before.SetEquals(names)) return [];
        // The device would close the collections that the list lacks, although it may have their only copy.
        if (link.Host.Recovery.Policy.HoldsAccessChanges && HasUnlisted(family, [.. names]))
            return [new LoginMessage.Trouble($"{family.Name}/", RecoveryTrouble.List)];
        _sent[family.Name] = [.. names];
        return LoginMessage.Keep.Split(family.Name, names);
    }

    private bool HasUnlisted(ServedName family, HashSet<string> listed) =>
        revocation.Requests.Any(request => family.Covers(request.Name) && !listed.Contains(request.Name));

    private async Task RetryAsync()
    {
        _isRetryScheduled = true;
        await Task.Delay(RetryDelay, link.Host.Time).On(link.Loop);
        await session.EnqueueAsync("", () =>
        {
            _isRetryScheduled = false;
            return RefreshAsync();
        }).On(link.Loop);
    }

    [LoggerMessage(8, LogLevel.Error, "The Keep of '{Family}' has failed, so a device keeps its previous list: {Why}")]
    private static partial void LogFailure(ILogger log, Exception failure, string family, string why);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);
}
