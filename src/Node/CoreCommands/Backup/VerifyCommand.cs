using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;
using Spectre.Console;

namespace Hhs.Node;

/// <summary><c>hhs verify</c>: reads and checks every stored entry again.</summary>
internal static class VerifyCommand
{
    public static Command Make()
    {
        var forget = new Option<bool>("--forget") { Description = "Empty the quarantine afterwards" };
        var salvage = Options.Path("--salvage", "FOLDER", "Copy the readable entries of a corrupt store into a new store in this folder");
        var command = new Command("verify", "Check every stored entry again, and list the damaged ones") { forget, salvage };
        command.SetAction((parsed, cancel) => parsed.GetValue(salvage) is { } folder
            ? Task.FromResult(Salvage(new(parsed, acceptsDevice: true), folder))
            : RunAsync(new(parsed, acceptsDevice: true), parsed.GetValue(forget), cancel));
        return command;
    }

    // Copies the readable entries of a corrupt store into a new store in `folder`.
    // The identity file is deliberately not copied: the user must decide whether two folders share one identity.
    private static int Salvage(CommandContext context, string folder)
    {
        if (context.Device is not null) throw CommandException.BadInput("--salvage is for a node's store: run 'hhs verify', and then start the app");
        if (context.Settings.Journal.Provider != JournalProvider.Sqlite)
            throw CommandException.BadInput("--salvage is for a corrupt SQLite file: restore a database with its own tools");
        if (!context.HasStore) throw CommandException.NotFound($"there is no store in {context.DataDirectory}: give its folder with --data");
        Directory.CreateDirectory(folder);
        string fresh = Path.Combine(folder, NodeActor.StoreName);
        if (File.Exists(fresh)) throw CommandException.BadInput($"{fresh} exists already: give a folder without a store");
        var saved = SqliteSalvage.Copy(Path.Combine(context.DataDirectory, NodeActor.StoreName), fresh);
        context.Report.Write(
            () => new JsonObject { ["objects"] = saved.Objects, ["entries"] = saved.Entries, ["lost"] = saved.Lost, ["store"] = fresh },
            () => $"{saved.Entries} entries of {saved.Objects} objects are in {fresh}; {saved.Lost} could not be read. "
                + $"Copy {IdentityFile.Name} there and use --data {folder}; peers supply the rest.");
        if (Path.Combine(context.DataDirectory, KeyFile.FileName) is var key && File.Exists(key))
            context.Report.Warn($"move {key} there, too: it has half of your recovery phrase");
        return saved.Lost == 0 ? ExitCode.Ok : ExitCode.Failed;
    }

    private static async Task<int> RunAsync(CommandContext context, bool forget, CancellationToken cancel)
    {
        try
        {
            return await VerifyAndReportAsync(context, forget, cancel);
        }
        catch (JournalException corrupt) when (corrupt.Fault == JournalFault.Corrupt && context.Device is { } device)
        {
            device.RequestRepair();
            throw new CommandException(ExitCode.Store, $"the database in {context.DataDirectory} is damaged. The app repairs it at its next start");
        }
    }

    private static async Task<int> VerifyAndReportAsync(CommandContext context, bool forget, CancellationToken cancel)
    {
        using var journal = context.Device?.Open() ?? context.OpenJournal();
        long total = journal.Objects.Sum(o => o.EntryCount);
        var verified = await VerifyAsync(context.Report, journal, total).WaitAsync(cancel);
        var damaged = journal.Quarantine;
        if (forget) journal.ForgetQuarantine();
        context.Report.Write(
            () => new JsonObject
            {
                ["entries"] = verified.Entries,
                ["payloadBytes"] = verified.PayloadBytes,
                ["newlyQuarantined"] = verified.NewlyQuarantined.Count,
                ["quarantine"] = JsonLine.Array(damaged, q => new JsonObject
                {
                    ["object"] = q.ObjectId.ToString(), ["entry"] = q.Entry?.ToString(), ["reason"] = q.Reason,
                }),
            },
            () => $"{verified.Entries} entries are intact ({verified.PayloadBytes} bytes of payloads); "
                + $"{damaged.Count} are in quarantine, {verified.NewlyQuarantined.Count} of them newly found.");
        if (damaged.Count == 0) return ExitCode.Ok;
        if (!context.Report.Json)
        {
            var rows = damaged.Select(q => (string[])[q.ObjectId.ToString(), q.Entry?.ToString() ?? "?", q.Reason]);
            context.Report.Table(["object", "entry", "reason"], [.. rows]);
            string advice = context.Device is null ? "serve the store, or 'hhs join ID --peer ...'" : "let the app sync";
            Console.Out.WriteLine($"Peers supply these entries again: {advice}. 'hhs verify --forget' empties the quarantine.");
        }
        return ExitCode.Failed;
    }

    private static async Task<JournalVerification> VerifyAsync(Report report, IJournal journal, long total)
    {
        if (!report.Terminal) return await Task.Run(() => journal.VerifyAll());
        return await AnsiConsole.Progress().StartAsync(progress =>
        {
            var bar = progress.AddTask("checking entries", maxValue: Math.Max(1, total));
            return Task.Run(() => journal.VerifyAll(new InlineProgress(done => bar.Value = done)));
        });
    }
}
