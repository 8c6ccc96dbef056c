using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary><c>hhs id --new-passphrase</c>: sets, changes or removes the passphrase of the identity's file.</summary>
internal static class NewPassphraseCommand
{
    private static readonly Option<bool> MainOption = new("--new-passphrase")
    {
        Description = "Set or change the passphrase of the identity's file. An empty one removes it",
    };

    /// <summary>Adds <c>--new-passphrase</c> to a command, and refuses it in combination with any of the other options.</summary>
    public static void AddTo(Command command, params Option<bool>[] others)
    {
        command.Options.Add(MainOption);
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(MainOption) && others.Any(parsed.GetValue))
                parsed.AddError($"{MainOption.Name} cannot be combined: leave the other options out.");
        });
    }

    public static bool IsRequested(ParseResult parsed) => parsed.GetValue(MainOption);

    public static int Run(CommandContext context)
    {
        string file = IdentityFile.PathOf(context.Settings)!;
        // Generate a missing key in memory, so that it is never on disk without its passphrase.
        var key = IdentityFile.TryLoad(file, () => context.Passphrase.ReadSupplied() ?? PassphraseInput.Prompt($"Current passphrase of {file}:"))
            ?? SecretKey.Generate(SystemRandom.Instance);
        string passphrase = PassphraseInput.Prompt("New passphrase, empty for none:");
        if (PassphraseInput.Prompt("The same again:") != passphrase)
            throw CommandException.BadInput("these are two different passphrases: nothing was changed");
        IdentityFile.Save(file, key, passphrase, LockedIdentity.Cost);
        bool hasPassphrase = passphrase.Length > 0;
        context.Report.Write(
            () => new JsonObject { ["keyId"] = key.KeyId.ToString(), ["file"] = file, ["passphrase"] = hasPassphrase },
            () => $"{file} {(hasPassphrase ? "opens with the new passphrase only" : "has no passphrase now")}. "
                + "Earlier copies and backups of it open as they did.");
        return ExitCode.Ok;
    }
}
