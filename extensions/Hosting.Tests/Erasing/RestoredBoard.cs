using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;
using Hhs.Hosting.Tests.Recovery;

namespace Hhs.Hosting.Tests.Generations;

/// <summary>The steps that the tests of erasing around a restore share.</summary>
internal static class RestoredBoard
{
    public static IReplicatedMap<Card> Board(this RestorableServer server) => server.App.Boards["a"];

    /// <summary>Adds the card "old", and returns a backup with it.</summary>
    public static async Task<DataFolder> BackUpOldCardAsync(this RestorableServer server)
    {
        await server.Board().PutAsync("old", new("old"));
        return server.BackUpRunning();
    }

    public static Task HasAsync(this RestorableServer server, params string[] titles) =>
        Eventually.Holds(async () => (await server.App.TitlesAsync()).SequenceEqual(titles), $"the server has {string.Join(", ", titles)}");

    /// <summary>Forgets the board's history, and waits until a device has moved.</summary>
    public static async Task ForgetAsync(this RestorableServer server, UserDevice device)
    {
        var old = device.IdOf("boards/a");
        await server.App.Boards.ForgetHistoryAsync("a");
        await Eventually.Holds(() => device.IdOf("boards/a") != old, "the device has moved");
    }

    /// <summary>Returns the contents of the report's writes that were not applied.</summary>
    public static async Task<string[]> ListedAsync(this RestorableServer server)
    {
        var findings = (await server.Storage.RecoveryReportAsync()).Findings.Where(finding => finding.Kind == RecoveryFindingKind.WriteNotApplied);
        return [.. findings.Select(finding => finding.Contents ?? "no contents").Order(StringComparer.Ordinal)];
    }
}
