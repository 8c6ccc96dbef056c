namespace Hhs.Actors.Relay;

/// <summary>Settings of Web Push, by which a relay notifies the members of the groups that it seals. HOCON: <c>hhs.relay.push</c>.</summary>
public sealed record PushSettings
{
    /// <summary>Whether the relay sends notifications.</summary>
    public bool Enabled { get; init; }

    /// <summary>The operator's <c>https:</c> or <c>mailto:</c> address, for the push services. Null takes the host of the first announced address.</summary>
    public string? Contact { get; init; }

    /// <summary>
    /// The push services to which the relay posts. A host means HTTPS on port 443, and <c>*.</c> before it means its subdomains.
    /// An origin, such as <c>http://127.0.0.1:8080</c>, allows exactly that scheme and port.
    /// </summary>
    public IReadOnlyList<string> Services { get; init; } =
        ["fcm.googleapis.com", "jmt17.google.com", "updates.push.services.mozilla.com", "*.push.apple.com", "*.notify.windows.com"];

    /// <summary>The time from a write to its notification. A visible page calls the notification off meanwhile.</summary>
    public TimeSpan Delay { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The shortest time between two notifications of one device about one group. Writes within it are announced at its end.</summary>
    public TimeSpan QuietTime { get; init; } = TimeSpan.FromMinutes(10);
}
