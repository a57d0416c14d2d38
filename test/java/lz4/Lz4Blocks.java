import java.util.Base64;
import java.util.List;
import java.util.Scanner;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;

/**
 * Unpacks LZ4 blocks as Kafka's clients and brokers do: with room for the largest block of a frame,
 * and natively or in Java, depending on the system. Reads one Base64 block per line of standard
 * input, for frames with the smallest block size (64 KiB). Prints "taken" if all decompressors accept
 * the block, otherwise "refused".
 */
public final class Lz4Blocks {
    private static final int ROOM = 64 * 1024;

    public static void main(String[] args) {
        List<LZ4Factory> factories = List.of(
            LZ4Factory.nativeInstance(), LZ4Factory.unsafeInstance(), LZ4Factory.safeInstance());
        Scanner lines = new Scanner(System.in);
        while (lines.hasNextLine()) {
            byte[] block = Base64.getDecoder().decode(lines.nextLine());
            boolean isTaken = factories.stream().allMatch(each -> takes(each, block));
            System.out.println(isTaken ? "taken" : "refused");
        }
    }

    private static boolean takes(LZ4Factory factory, byte[] block) {
        try {
            factory.safeDecompressor().decompress(block, 0, block.length, new byte[ROOM], 0, ROOM);
            return true;
        } catch (LZ4Exception e) {
            return false;
        }
    }
}
