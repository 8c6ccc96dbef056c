using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>Writes rows as a JSON array or as JSON Lines.</summary>
internal static class JsonExport
{
    public static async Task<int> WriteAsync(ExportRows rows, bool isLines, TextWriter to, CancellationToken cancel)
    {
        int count = 0;
        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer, Plain);
        if (!isLines) await to.WriteAsync("[").ConfigureAwait(false);
        await foreach (var row in rows.Read().WithCancellation(cancel).ConfigureAwait(false))
        {
            ItemJson.Write(json, row);
            await json.FlushAsync(cancel).ConfigureAwait(false);
            if (!isLines) await to.WriteAsync(count == 0 ? "\n" : ",\n").ConfigureAwait(false);
            await to.WriteAsync(Encoding.UTF8.GetString(buffer.WrittenSpan)).ConfigureAwait(false);
            if (isLines) await to.WriteAsync("\n").ConfigureAwait(false);
            buffer.ResetWrittenCount();
            json.Reset();
            count++;
        }
        if (!isLines) await to.WriteAsync("\n]\n").ConfigureAwait(false);
        return count;
    }

    private static readonly JsonWriterOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
}
