namespace Hhs.Login;

/// <summary>The reasons in <c>trouble</c> while an app's server recovers from a restore. Source: docs/protocol/recovery.md.</summary>
internal static class RecoveryTrouble
{
    /// <summary>The server has not decided about the access. Devices compare this text, so it must not change.</summary>
    public const string Access = "the server is recovering from a restored backup, and decides about your access afterwards: your data stays on this device";

    public const string Writes = "the server is recovering from a restored backup: your changes stay on this device, and are saved afterwards";

    public const string List = "the server is recovering from a restored backup, and lists your collections afterwards";
}
