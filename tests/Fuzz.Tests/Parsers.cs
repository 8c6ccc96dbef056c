using System.Text;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Fuzz.Tests;

/// <summary>Table of every parser of ours: what reads bytes or text of peers, people, files and stores.</summary>
internal static partial class Parsers
{
    // Not before the fields of the other parts are there.
    private static readonly Lazy<Parser[]> Rows = new(() => [.. OfModel(), .. OfStates(), .. OfTypes(), .. OfRules(), .. OfAttachments(), .. OfGroups(), .. OfProtocols(), .. OfStores(), .. OfPeople(), .. OfFiles(), .. OfNodes(), .. OfPages()]);

    public static IReadOnlyList<Parser> All => Rows.Value;

    public static Parser Named(string name) => All.First(parser => parser.Name == name);

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    private static IEnumerable<byte[]> Texts(params string[] texts) => texts.Select(Utf8);

    // Bytes that are no UTF-8 become lone surrogates, which a text in memory can have.
    private static string Text(byte[] bytes) => Encoding.UTF8.GetString(bytes).Replace('\ufffd', '\ud800');

    private static byte[] Bytes(Action<JsonBuffer> write)
    {
        var to = new JsonBuffer();
        write(to);
        return to.Written.ToArray();
    }

    // A row whose parser takes JSON that was read already.
    private static Func<byte[], Reading> Json(Func<Literal, Reading> read) => bytes => LiteralReader.TryRead(bytes, out var literal, out var why) ? read(literal) : Reading.Refused(why);
}
