using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs id</c>: shows the identity, and creates it if there is none. Showing the keys needs no store, so it works while a node is running.
internal static class IdCommand
{
    private static readonly Option<bool> Card = new("--card")
    {
        Description = "Show this device's card: the public keys that others give to 'hhs members OBJECT add CARD'",
    };
    private static readonly Option<bool> AsOwner = new("--owner")
    {
        Description = "With --card: show the card that others give to 'hhs create ... --private --owner CARD'",
    };
    private static readonly Option<bool> Words = new("--words")
    {
        Description = "Show your recovery phrase (24 words), which restores your private objects. It is deleted here once you type three of its words",
    };

    public static Command Make()
    {
        var command = new Command("id", "Show this device's keys, its card or your recovery phrase. Creates a missing identity") { Card, AsOwner, Words };
        NewPhraseCommand.AddTo(command, Card, Words);
        NewPassphraseCommand.AddTo(command, Card, Words, NewPhraseCommand.MainOption);
        command.SetAction((parsed, cancel) =>
        {
            if (parsed.GetValue(AsOwner) && !parsed.GetValue(Card)) throw CommandException.BadInput("--owner needs --card");
            if (NewPhraseCommand.IsRequested(parsed)) return NewPhraseCommand.RunAsync(parsed, cancel);
            if (NeedsStore(parsed)) return RunOnStoreAsync(new(parsed), parsed.GetValue(Words), parsed.GetValue(AsOwner));
            return Task.FromResult(NewPassphraseCommand.IsRequested(parsed) ? NewPassphraseCommand.Run(new(parsed)) : Run(new(parsed)));
        });
        return command;
    }

    /// <summary>
    /// Returns true if the options need the store: <c>--card</c> (this device's public keys for joining private objects), or an option for
    /// the recovery phrase.
    /// </summary>
    public static bool NeedsStore(ParseResult parsed) => parsed.GetValue(Card) || parsed.GetValue(Words) || NewPhraseCommand.IsRequested(parsed);

    private static int Run(CommandContext context)
    {
        string file = IdentityFile.PathOf(context.Settings)!;
        var existing = IdentityFile.PublicKeyOf(file);
        var key = existing ?? IdentityFile.LoadOrCreate(file).PublicKey;
        context.Report.Write(
            () => new JsonObject { ["keyId"] = key.KeyId.ToString(), ["publicKey"] = key.ToBase64(), ["file"] = file, ["created"] = existing is null },
            () => $"key id      {key.KeyId}\npublic key  {key.ToBase64()}\nfile        {file}{(existing is null ? " (new)" : "")}");
        return ExitCode.Ok;
    }

    private static async Task<int> RunOnStoreAsync(CommandContext context, bool showsPhrase, bool isForOwner)
    {
        await using var store = await context.StartStoredAsync();
        var own = new DeviceUser(store.Journal, store.Identity);
        if (!showsPhrase)
        {
            string card = isForOwner ? OwnerCard.Of(own).Write() : CardText.Write(own.GetOrCreate().Card);
            context.Report.Write(() => new JsonObject { ["card"] = card, ["person"] = own.GetOrCreate().Card.Person.KeyId.ToString() }, () => card);
            return ExitCode.Ok;
        }
        own.GetOrCreate();
        if (own.Secret is not { } person) throw new CommandException(ExitCode.Refused, RecoveryPhraseNotes.UnavailableReason(store.Journal));
        RecoveryPhraseInput.Show(context.Report, person);
        if (context.Report.Json) return ExitCode.Ok;
        if (!RecoveryPhraseInput.ConfirmPhrase(person))
        {
            const string MismatchMessage = "those words do not match. The phrase stays on this device, where a thief would find it. Run 'hhs id --words' again";
            throw new CommandException(ExitCode.Refused, MismatchMessage);
        }
        own.ErasePhrase();
        Console.Out.WriteLine(RecoveryPhraseNotes.DeletionResult(store.Journal, context.DataDirectory));
        return ExitCode.Ok;
    }
}
